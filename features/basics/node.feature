@area:basics
Feature: A cluster of one node
  A single node in cluster mode calculates slots, has an id, serves the slots that it is given, and reports all this
  in the formats that clients and tools expect.
  Source: Redis Cluster specification, "Key distribution model" and "Cluster node attributes"; CLUSTER KEYSLOT,
  CLUSTER MYID, CLUSTER NODES, CLUSTER ADDSLOTS.

  Rule: The slot of a key is the CRC-16 of the key, or of its hash tag, modulo 16384

    @id:basics/keyslot/1 @must @core @compat @harmless @cmd:cluster-keyslot
    Scenario Outline: CLUSTER KEYSLOT returns the right slot for <what>
      Given a node that serves every slot
      Then "CLUSTER KEYSLOT <key>" sent to node A gives integer <slot>

      Examples:
        | what                          | key                  | slot  |
        | the digits 123456789          | 123456789            | 12739 |
        | a word                        | hello                | 866   |
        | a key with a tag              | {user1000}.following | 3443  |
        | a key with a tag in it        | foo{bar}             | 5061  |
        | a key with two tags           | foo{bar}{zap}        | 5061  |
        | a key with an empty tag       | foo{}{bar}           | 8363  |
        | a key with braces in braces   | foo{{bar}}zap        | 4015  |
        | a key with a brace that stays open | {              | 4092  |

    @id:basics/keyslot/2 @must @core @compat @harmless @cmd:cluster-keyslot
    Scenario: CLUSTER KEYSLOT agrees with an independent CRC16 for 300 random keys
      Given a node that serves every slot
      Then CLUSTER KEYSLOT on node A agrees with an independent CRC16 for 300 random binary keys of up to 100 bytes

  Rule: A single node behaves like any node of a cluster

    @id:basics/info/1 @must @core @compat @harmless
    Scenario: INFO shows that cluster mode is enabled
      Given a node that serves every slot
      Then INFO cluster on node A says:
        | field           | value |
        | cluster_enabled | 1     |

    @id:basics/slots/1 @must @core @compat @harmless @cmd:cluster-slots
    Scenario: CLUSTER SLOTS of a single node lists all slots
      Given a node that serves every slot
      Then CLUSTER SLOTS on node A has the ranges 0-16383

    @id:basics/slots/2 @must @core @compat @harmless @cmd:cluster-slots
    Scenario: CLUSTER SLOTS shows the port of the node
      Given a node that serves every slot
      Then CLUSTER SLOTS on node A gives node A the port integer <A.port>

    @id:basics/slots/3 @must @since:7.0 @cmd:cluster-slots @cmd:hello
    Scenario: CLUSTER SLOTS has maps for clients with RESP3 and arrays for the others
      Given a node that serves every slot
      When a client sends to node A:
        | command       | reply                                  |
        | CLUSTER SLOTS | array of 1                             |
        | HELLO 3       | a RESP3 map where "proto" is integer 3 |
        | CLUSTER SLOTS | array [array [integer 0, integer 16383, array [anything, integer <A.port>, bulk "<A.id>", map {}]]] |
      And another client sends "CLUSTER SLOTS" to node A
      Then the reply is array [array [integer 0, integer 16383, array [anything, integer <A.port>, bulk "<A.id>", array []]]]

    @id:basics/shards/1 @must @core @compat @harmless @since:7.0 @cmd:cluster-shards
    Scenario: CLUSTER SHARDS of a single node lists one shard
      Given a node that serves every slot
      Then "CLUSTER SHARDS" sent to node A gives array of 1
      And CLUSTER SHARDS on node A gives node A the role bulk "master"

    @id:basics/modes/1 @must @core @harmless
    Scenario Outline: <command> is accepted by a node without replicas
      Given a node that serves every slot
      Then "<command>" sent to node A gives simple "OK"

      @compat
      Examples:
        | command   |
        | READONLY  |
        | READWRITE |

      Examples:
        | command |
        | ASKING  |

    @id:basics/select/1 @must @core @harmless
    Scenario: Only database 0 can be selected in cluster mode
      Given a node that serves every slot
      When a client sends to node A:
        | command  | reply                           |
        | SELECT 0 | simple "OK"                     |
        | SELECT 1 | an error that begins with "ERR" |

    @id:basics/crossslot/1 @must @core @compat
    Scenario: A command with keys in two slots gets CROSSSLOT, even if one node owns both slots
      Given a node that serves every slot
      When a client sends to node A:
        | command            | reply                                                           |
        | SET hello 1        | simple "OK"                                                     |
        | DEL hello world    | error "CROSSSLOT Keys in request don't hash to the same slot"   |
        | GET hello          | bulk "1"                                                        |

    @id:basics/count/1 @must @core @cmd:cluster-countkeysinslot @cmd:cluster-getkeysinslot
    Scenario: CLUSTER COUNTKEYSINSLOT and GETKEYSINSLOT count and list the keys of a slot
      Given a node that serves every slot
      When a client sends to node A:
        | command                         | reply                 |
        | SET hello 1                     | simple "OK"           |
        | CLUSTER COUNTKEYSINSLOT 866     | integer 1             |
        | CLUSTER COUNTKEYSINSLOT 867     | integer 0             |
        | CLUSTER GETKEYSINSLOT 866 10    | array [bulk "hello"]  |

  Rule: A node has a unique id of 40 hexadecimal digits, and lists itself

    @id:basics/id/1 @must @core @cmd:cluster-myid
    Scenario: CLUSTER MYID returns 40 hexadecimal digits
      Given 1 node that does not know any other
      Then CLUSTER MYID on every node gives 40 lower-case hexadecimal digits

    @id:basics/nodes/1 @must @core @cmd:cluster-nodes
    Scenario: A new node lists only itself, as a primary
      Given 1 node that does not know any other
      Then node A knows only itself
      And node A lists A as a primary

    @id:basics/nodes/2 @must @core @cmd:cluster-nodes
    Scenario: CLUSTER NODES has the documented fields in each line
      Given 1 node that does not know any other
      Then every line of CLUSTER NODES has the form id, address, flags, primary, ping, pong, epoch, link, slots

    @id:basics/nodes/3 @must @core @cmd:cluster-nodes @cmd:cluster-myid
    Scenario: CLUSTER NODES flags the node with the id of CLUSTER MYID as "myself"
      Given 1 node that does not know any other
      Then every node marks its own id with "myself" in CLUSTER NODES

  Rule: A node serves the slots that are assigned to it

    @id:basics/addslots/1 @must @core @cmd:cluster-addslots
    Scenario: CLUSTER NODES shows the slots that CLUSTER ADDSLOTS has assigned
      Given 1 node that does not know any other
      When a client sends "CLUSTER ADDSLOTS 1 2 3 7" to node A
      Then the reply is simple "OK"
      And node A assigns slots 1-3 and 7 to A

    @id:basics/addslots/2 @must @core @cmd:cluster-addslots @cmd:cluster-info
    Scenario: CLUSTER INFO counts the slots that CLUSTER ADDSLOTS has assigned
      Given 1 node that does not know any other
      When a client sends "CLUSTER ADDSLOTS 5 866" to node A
      Then within 2 node timeouts CLUSTER INFO on node A says:
        | field                  | value |
        | cluster_slots_assigned | 2     |
        | cluster_known_nodes    | 1     |
        | cluster_size           | 1     |

    @id:basics/addslots/3 @must @core @cmd:cluster-addslots
    Scenario: A command for a key in a slot without an owner gets CLUSTERDOWN
      Given 1 node that does not know any other
      When a client sends "CLUSTER ADDSLOTS 0" to node A
      Then "GET hello" sent to node A gives error "CLUSTERDOWN Hash slot not served"
      And "SET hello 1" sent to node A gives error "CLUSTERDOWN Hash slot not served"
      And "PING" sent to node A gives simple "PONG"

    @id:basics/addslots/4 @must @core @since:7.0 @cmd:cluster-addslotsrange
    Scenario: CLUSTER ADDSLOTSRANGE assigns ranges of slots
      Given 1 node that does not know any other
      When a client sends "CLUSTER ADDSLOTSRANGE 0 99 200 299" to node A
      Then the reply is simple "OK"
      And node A assigns slots 0-99 and 200-299 to A

    @id:basics/state/1 @must @core @cmd:cluster-info
    Scenario: The cluster state is ok when every slot has an owner
      Given a node that serves every slot
      Then CLUSTER INFO on node A says:
        | field                  | value |
        | cluster_state          | ok    |
        | cluster_slots_assigned | 16384 |
        | cluster_slots_ok       | 16384 |

    @id:basics/epoch/1 @must @core @cmd:cluster-set-config-epoch
    Scenario: CLUSTER SET-CONFIG-EPOCH works only once on a new node
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                      | reply                                          |
        | CLUSTER SET-CONFIG-EPOCH 5   | simple "OK"                                    |
        | CLUSTER SET-CONFIG-EPOCH 6   | error "ERR Node config epoch is already non-zero" |

    @id:basics/epoch/2 @must @core @cmd:cluster-set-config-epoch
    Scenario: CLUSTER NODES shows the config epoch that CLUSTER SET-CONFIG-EPOCH has set
      Given 1 node that does not know any other
      When a client sends "CLUSTER SET-CONFIG-EPOCH 5" to node A
      Then CLUSTER NODES on node A gives node A the epoch integer 5

    @id:basics/epoch/3 @must @core @cmd:cluster-bumpepoch
    Scenario: CLUSTER BUMPEPOCH gives a new node config epoch 1, and does not change it again
      Given 1 node that does not know any other
      When a client sends to node A:
        | command           | reply             |
        | CLUSTER BUMPEPOCH | simple "BUMPED 1" |
        | CLUSTER BUMPEPOCH | simple "STILL 1"  |

    @id:basics/meet/1 @must @core
    Scenario: CLUSTER MEET replies OK without waiting for the other node
      Given 1 node that does not know any other
      When a client sends "CLUSTER MEET 127.0.0.1 <unused.port>" to node A
      Then the reply is simple "OK"

    @id:basics/reset/1 @must @core @cmd:cluster-reset
    Scenario: CLUSTER RESET removes the slots of a node
      Given 1 node that does not know any other
      When a client sends to node A:
        | command                | reply       |
        | CLUSTER ADDSLOTS 1 2 3 | simple "OK" |
        | CLUSTER RESET          | simple "OK" |
      Then CLUSTER INFO on node A says:
        | field                  | value |
        | cluster_slots_assigned | 0     |
