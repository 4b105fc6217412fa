settings:
  log.retention.ms: 864000000
topics:
  orders:
    partitions: 2
    replication-factor: 1
    settings: &kept
      retention.ms: -1
      cleanup.policy: [compact, delete]
  "007":
    settings:
      <<: *kept
      retention.ms: 1000
  "null":
queues:
  billing:
    settings:
      share.delivery.count.limit: 3
schemas:
  compatibility: full
  subjects:
    orders-value:
      versions:
        - type: avro
          schema: |
            {"type": "record", "name": "Order", "doc": "Grüße 🙂",
             "fields": [{"name": "price", "type": "Price"}]}
          references:
            - {name: Price, subject: price, version: 2}
    price:
      compatibility: backward
      versions:
        - type: avro
          schema: '{"type": "fixed", "name": "Price", "size": 4}'
        - type: avro
          schema: '{"type": "fixed", "name": "Price", "size": 8}'
          breaking: true
    ":.east:stops":
      versions:
        - type: protobuf
          schema: |
            syntax = "proto3";
            message Stop { string name = 1; }
    notes:
      versions:
        - type: json
          schema: '{"type": "string"}'
          metadata: '{"properties": {"owner": "ann"}}'
users:
  ann:
acls:
  - {principal: "User:ann", topic: "shop.*", operations: [read, describe-configs]}
  - {principal: "User:ann", group: "star*", pattern: literal, operations: read}
  - {principal: "User:guest", transactional-id: "*", operations: all, host: 127.0.0.0/8, permission: deny}
quotas:
  - {user: "*", producer_byte_rate: 1000000}
  - {user: ann, client-id: '\*', request_percentage: 12.5}
links:
  east:
    settings:
      bootstrap.servers: 127.0.0.1:9092
      topics: eastern.*
      schemas: false
    overrides:
      retention.ms: -1
