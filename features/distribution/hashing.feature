@area:distribution
Feature: The slot of a key
  Clients calculate the slot of a key themselves, so all implementations must agree.
  Source: Redis Cluster specification, "Key distribution model" and "Hash tags".

  Rule: The slot of a key is the CRC-16 of its bytes, modulo 16384

    @id:distribution/slot/1 @must @core @compat @harmless @cmd:cluster-keyslot
    Scenario: CLUSTER KEYSLOT returns the right slots for known keys
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command                   | reply         |
        | CLUSTER KEYSLOT 123456789 | integer 12739 |
        | CLUSTER KEYSLOT foo       | integer 12182 |
        | CLUSTER KEYSLOT hello     | integer 866   |
        | CLUSTER KEYSLOT a         | integer 15495 |
        | CLUSTER KEYSLOT ""        | integer 0     |

    @id:distribution/slot/2 @must @core @compat @harmless @cmd:cluster-keyslot
    Scenario: CLUSTER KEYSLOT agrees with an independent CRC16 for thousands of random keys
      Given a cluster of 3 primaries
      Then CLUSTER KEYSLOT on node B agrees with an independent CRC16 for 1000 random binary keys of up to 100 bytes
      And CLUSTER KEYSLOT on node B agrees with an independent CRC16 for 1000 random keys with braces in them

    @id:distribution/slot/5 @must @core @compat @harmless @cmd:cluster-keyslot
    Scenario: The slot of a long key depends on all its bytes
      Given a cluster of 3 primaries
      Then CLUSTER KEYSLOT on node B agrees with an independent CRC16 for 100 random binary keys of up to 20000 bytes

  Rule: Only the bytes between the first { and the first } after it are hashed, if there are any

    @id:distribution/slot/3 @must @core @compat @harmless @cmd:cluster-keyslot
    Scenario: CLUSTER KEYSLOT handles all edge cases of hash tags
      Given a cluster of 3 primaries
      When a client sends to node C:
        | command                        | reply         |
        | CLUSTER KEYSLOT {user1000}.following | integer 3443 |
        | CLUSTER KEYSLOT {user1000}.followers | integer 3443 |
        | CLUSTER KEYSLOT foo{bar}       | integer 5061  |
        | CLUSTER KEYSLOT foo{bar}{zap}  | integer 5061  |
        | CLUSTER KEYSLOT {}foo          | integer 9500  |
        | CLUSTER KEYSLOT foo{}{bar}     | integer 8363  |
        | CLUSTER KEYSLOT foo{{bar}}     | integer 4015  |
        | CLUSTER KEYSLOT {              | integer 4092  |
        | CLUSTER KEYSLOT }{a}           | integer 15495 |

    @id:distribution/slot/4 @must @core @harmless @cmd:cluster-keyslot
    Scenario: CLUSTER KEYSLOT takes exactly one key
      Given a cluster of 3 primaries
      When a client sends to node A:
        | command             | reply                                                             |
        | CLUSTER KEYSLOT     | error "ERR wrong number of arguments for 'cluster\|keyslot' command" |
        | CLUSTER KEYSLOT a b | error "ERR wrong number of arguments for 'cluster\|keyslot' command" |
