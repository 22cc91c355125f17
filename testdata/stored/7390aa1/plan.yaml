name: mixed-p1
addrs: [127.0.0.1:7000]
workers: 2
rate: 10000 # requests a second, of all workers together
duration: 10s
reads: 0.9
keys: 100000
value-bytes: 64
connections: 25 # of each worker
