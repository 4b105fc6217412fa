# OpenApiIT holds this description against the routes and their answers, and sends its examples.
openapi: 3.1.0
info:
  title: Millrace HTTP API
  version: '1'
  description: Every GET route also supports HEAD. A request body with an unknown field is rejected. Later releases may add fields to responses. The schema
    registry below /registry has the API of Confluent's registry, and is not described here.
servers:
  - {url: /}
security:
  - {}
  - {password: []}
  - {token: []}
tags:
  - {name: records}
  - {name: topics}
  - {name: transactions}
  - {name: groups}
  - {name: queues}
  - {name: access}
  - {name: cluster}
  - {name: links}
  - {name: monitoring}
  - {name: files}

paths:
  /v1/topics/{topic}/records:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    post:
      operationId: writeRecords
      x-codegen-request-body-name: writeRecordsRequest
      tags: [records]
      summary: Produce records
      description: A JSON body is one record or an array of records. A binary body is the value of one record.
      parameters:
        - name: acks
          in: query
          description: The acknowledgements to wait for, from all in-sync replicas, from the leader, or none.
          schema: {type: string, enum: [all, '-1', '1', '0'], default: all}
        - name: ifKeyOffset
          in: query
          description: Write only if the key's latest record has this offset, or with -1 if the key is absent or deleted. A deleted key also matches the offset of its tombstone. All records must have the same key. Requires key.index.enable.
          schema: {$ref: '#/components/schemas/Long'}
        - name: ifEndOffset
          in: query
          description: Write only if this is the partition's end offset. Transaction markers use offsets too. The records must specify one partition, unless the topic has only one.
          schema: {$ref: '#/components/schemas/Long'}
        - name: encode
          in: query
          description: With schema, values are validated and serialized with the latest schema of TOPIC-value, and keys with that of TOPIC-key if it exists.
          schema: {type: string, enum: [none, schema], default: none}
        - name: schemaId
          in: query
          description: Like encode=schema, but with this schema for the values.
          schema: {type: integer, minimum: 0}
        - {name: key, in: query, description: 'The key of a binary body, in UTF-8.', schema: {type: string}}
        - name: partition
          in: query
          description: The partition of a binary body.
          schema: {type: integer, minimum: 0}
        - {$ref: '#/components/parameters/timeoutMs'}
        - name: Idempotency-Key
          in: header
          description: A message id of 1 to 255 characters. Within the topic's message.id.window.ms, a retry is not stored again. With other keys or values, the status is 422.
          schema: {type: string}
        - name: Millrace-Key
          in: header
          description: Like the key parameter, which is better for non-ASCII keys. A browser's fetch rejects or converts those in headers, and curl sends them in the terminal's
            encoding.
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              # The generator typescript-fetch cannot compile a oneOf of an object and an array.
              type: [array, object]
              items: {$ref: '#/components/schemas/NewRecord'}
            example:
              - {key: ACME, valueJson: {price: 12.5}, headers: [{name: source, value: shop}]}
          application/octet-stream: {}
      responses:
        '200':
          description: The partitions and offsets of the written records.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Written'}}
        '202':
          description: With acks=0. There are no offsets.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Written'}}
        '409':
          $ref: '#/components/responses/Failure'
          description: APPEND_CONDITION_FAILED or KEY_IN_SEVERAL_PARTITIONS. Nothing was written.
        default: {$ref: '#/components/responses/Failure'}
    get:
      operationId: readRecords
      tags: [records]
      summary: Fetch records from one partition
      parameters:
        - {name: partition, in: query, schema: {type: integer, minimum: 0, default: 0}}
        - name: offset
          in: query
          description: earliest, latest or a number.
          schema: {type: string, default: earliest}
        - name: max
          in: query
          description: The maximum number of records.
          schema: {type: integer, minimum: 0, maximum: 10000, default: 100}
        - name: waitMs
          in: query
          description: How long to wait if no records are available.
          schema: {type: integer, minimum: 0, maximum: 30000, default: 0}
        - {$ref: '#/components/parameters/isolation'}
        - {$ref: '#/components/parameters/decode'}
        - {$ref: '#/components/parameters/schemaVersion'}
        - {$ref: '#/components/parameters/where'}
        - {$ref: '#/components/parameters/select'}
      responses:
        '200':
          description: A page of records.
          content:
            application/json:
              schema:
                type: object
                required: [topic, topicId, partition, leaderEpoch, firstOffset, creditRecords, creditBytes, records, nextOffset, logStartOffset, endOffset]
                properties:
                  topic: {type: string}
                  topicId: {type: string}
                  partition: {type: integer}
                  leaderEpoch: {type: integer}
                  firstOffset: {$ref: '#/components/schemas/Long'}
                  creditRecords: {$ref: '#/components/schemas/Long'}
                  creditBytes:
                    $ref: '#/components/schemas/Long'
                    description: As in the message records of the stream protocol. A read needs no credit.
                  records: {type: array, items: {$ref: '#/components/schemas/Record'}}
                  nextOffset: {$ref: '#/components/schemas/Long', description: The offset to continue from.}
                  logStartOffset: {$ref: '#/components/schemas/Long'}
                  endOffset: {$ref: '#/components/schemas/Long'}
                  gaps: {type: array, items: {$ref: '#/components/schemas/Gap'}}
                  undecodableRecords: {$ref: '#/components/schemas/Long', description: Only with where or select.}
        '416': {$ref: '#/components/responses/Failure', description: The offset is out of range.}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: deleteRecords
      tags: [records]
      summary: Delete all records of a topic
      responses:
        '200':
          description: The new log start offset of each partition.
          content:
            application/json:
              schema:
                type: object
                required: [name, partitions]
                properties:
                  name: {type: string}
                  partitions: {type: array, items: {$ref: '#/components/schemas/PartitionStart'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/keys/{key}:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/key'}
    get:
      operationId: getLatest
      tags: [records]
      summary: Look up the latest record of a key
      description: The topic needs key.index.enable=true. Only committed records count. With decode=schema, the key is encoded by TOPIC-key if that exists.
      parameters:
        - name: encoding
          in: query
          description: base64 if the key is in Base64, with either alphabet.
          schema: {type: string, enum: [none, base64], default: none}
        - name: partition
          in: query
          description: Search only this partition. By default all are searched, because clients hash keys differently.
          schema: {type: integer, minimum: 0}
        - {$ref: '#/components/parameters/decode'}
        - {$ref: '#/components/parameters/schemaVersion'}
        - {$ref: '#/components/parameters/select'}
        - {$ref: '#/components/parameters/timeoutMs'}
      responses:
        '200':
          description: The record.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Record'}}
        '404':
          $ref: '#/components/responses/Failure'
          description: NOT_FOUND. The key is absent or deleted, or a ticket hides its latest record.
        '409': {$ref: '#/components/responses/Failure', description: KEY_IN_SEVERAL_PARTITIONS. The message lists them.}
        '500':
          $ref: '#/components/responses/Failure'
          description: KEY_INDEX_INCOMPLETE. The key's latest record may be in a batch that the index could not read.
        '503': {$ref: '#/components/responses/Failure', description: KEY_INDEX_BEHIND. The index is still being built.}
        '507': {$ref: '#/components/responses/Failure', description: KEY_INDEX_FULL. The index is out of memory and cannot write its files.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/history/{key}:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/key'}
    get:
      operationId: getKeyHistory
      tags: [records]
      summary: Read a page of the records of one key
      description: All partitions are searched, and merged by timestamp. With decode=schema, the key is encoded by TOPIC-key if that exists.
      parameters:
        - {name: before, in: query, description: The cursor from which to read backward., schema: {type: string}}
        - {name: after, in: query, description: The cursor from which to read forward., schema: {type: string}}
        - name: direction
          in: query
          description: Without a cursor, backward begins at the newest record and forward at the oldest. The default is backward, unless after is given.
          schema: {type: string, enum: [backward, forward]}
        - {name: fromMs, in: query, description: 'The earliest timestamp, inclusive. Repeat both bounds with each cursor.', schema: {type: integer, format: int64, minimum: 0}}
        - {name: toMs, in: query, description: 'The latest timestamp, exclusive.', schema: {type: integer, format: int64, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
        - name: encoding
          in: query
          description: base64 if the key is in Base64, with either alphabet.
          schema: {type: string, enum: [none, base64], default: none}
        - {$ref: '#/components/parameters/isolation'}
        - {$ref: '#/components/parameters/decode'}
        - {$ref: '#/components/parameters/schemaVersion'}
        - {$ref: '#/components/parameters/select'}
        - {$ref: '#/components/parameters/timeoutMs'}
      responses:
        '200':
          description: Whole records, in the direction of the read. A page can be short or empty although more is true.
          content:
            application/json:
              schema:
                type: object
                required: [records, gaps, previous, next, more]
                properties:
                  records: {type: array, items: {$ref: '#/components/schemas/Record'}}
                  gaps: {type: array, items: {$ref: '#/components/schemas/HistoryGap'}}
                  previous: {type: string, description: The cursor at which the page began.}
                  next: {type: string, description: The cursor at which it ended.}
                  more: {type: boolean, description: False if the key has no further record in this direction.}
        '416': {$ref: '#/components/responses/Failure', description: The cursor is beyond the end of a partition.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/events:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    post:
      operationId: writeEvents
      x-codegen-request-body-name: writeEventsRequest
      tags: [records]
      summary: Produce events as JSON, NDJSON or lines
      description: Each event becomes the value of one record, with its bytes unchanged. The body may be compressed with gzip. If an event is invalid, the error names its line and
        nothing is stored. A web page may send its ticket as the first line of the body.
      parameters:
        - name: format
          in: query
          description: How the body is divided into events. The default follows the Content-Type.
          schema: {type: string, enum: [json, ndjson, lines]}
        - name: keyField
          in: query
          description: The field of each JSON object that becomes its key. Write a.b for a nested field.
          schema: {type: string}
        - {name: key, in: query, description: 'The key of all events, in UTF-8.', schema: {type: string}}
        - name: onInvalid
          in: query
          description: With skip, invalid events are dropped and counted, and the others are stored.
          schema: {type: string, enum: [fail, skip], default: fail}
        - {name: partition, in: query, description: The partition of all events., schema: {type: integer, minimum: 0}}
        - name: encode
          in: query
          description: With schema, events are validated and serialized with the latest schema of TOPIC-value, and keys with that of TOPIC-key if it exists.
          schema: {type: string, enum: [none, schema], default: none}
        - name: schemaId
          in: query
          description: Like encode=schema, but with this schema for the values.
          schema: {type: integer, minimum: 0}
        - name: acks
          in: query
          description: The acknowledgements to wait for, from all in-sync replicas, from the leader, or none.
          schema: {type: string, enum: [all, '-1', '1', '0'], default: all}
        - {$ref: '#/components/parameters/timeoutMs'}
        - name: Idempotency-Key
          in: header
          description: A message id of 1 to 255 characters. Within the topic's message.id.window.ms, a retry is not stored again. With other events, the status is 422.
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json:
            schema: {description: An object or an array of events.}
            example:
              - {host: web-1, message: started}
          application/x-ndjson: {}
          text/plain: {}
      responses:
        '200':
          description: The partitions and offsets of the written records.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Written'}}
        '202':
          description: With acks=0. There are no offsets.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Written'}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/topics/{topic}/rows:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    get:
      operationId: listRows
      tags: [records]
      summary: List a page of a table's current rows
      description: The latest committed record of each key, in the order of the keys' bytes. The topic needs key.index.enable.
      parameters:
        - {name: prefix, in: query, description: 'The bytes with which the stored keys begin, at most 4,096.', schema: {type: string}}
        - name: encoding
          in: query
          description: base64 if the prefix is in Base64, with either alphabet.
          schema: {type: string, enum: [none, base64], default: none}
        - {name: after, in: query, description: The next of an earlier page. Repeat the prefix with it., schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
        - {$ref: '#/components/parameters/decode'}
        - {$ref: '#/components/parameters/schemaVersion'}
        - {$ref: '#/components/parameters/select'}
        - {$ref: '#/components/parameters/timeoutMs'}
      responses:
        '200':
          description: Whole records. A page can be short or empty although more is true.
          content:
            application/json:
              schema:
                type: object
                required: [rows, next, more]
                properties:
                  rows: {type: array, items: {$ref: '#/components/schemas/Record'}}
                  next: {type: string, description: The cursor for the following page.}
                  more: {type: boolean, description: False if no further key has the prefix.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/find:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    get:
      operationId: findRecords
      tags: [records]
      summary: Find committed records of all partitions by time or text
      parameters:
        - name: from
          in: query
          description: newest goes back in time. earliest, timestamp:MS and offset:NUMBER go forward.
          schema: {type: string, default: newest}
        - name: match
          in: query
          description: Case-insensitive words that must all occur in a record. name:value also finds a header or a field of a JSON object, and key:value a whole key.
            With decode=schema it searches the decoded JSON.
          schema: {type: string}
        - {name: partition, in: query, description: Search only this partition., schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 0, maximum: 1000, default: 50}}
        - name: next
          in: query
          description: The next or previous cursor of an earlier response. Keep the other parameters unchanged.
          schema: {type: string}
        - {$ref: '#/components/parameters/decode'}
        - {$ref: '#/components/parameters/schemaVersion'}
        - {$ref: '#/components/parameters/where'}
        - {$ref: '#/components/parameters/select'}
      responses:
        '200':
          description: The next records by time. Keys, values and headers of more than 1 KiB are truncated.
          content:
            application/json:
              schema:
                type: object
                required: [records, scannedRecords, reachedMs, next, previous, done, missing]
                properties:
                  records: {type: array, items: {$ref: '#/components/schemas/Record'}}
                  scannedRecords: {$ref: '#/components/schemas/Long'}
                  reachedMs: {$ref: '#/components/schemas/Long', description: The timestamp that the search has reached.}
                  next: {type: string, description: The cursor at the end of this page.}
                  previous: {type: string, description: The cursor at the start of this page.}
                  done: {type: boolean}
                  missing:
                    type: array
                    items: {$ref: '#/components/schemas/UnreadPartition'}
                    description: The partitions that could not be read, and why.
        default: {$ref: '#/components/responses/Failure'}

  /v1/stream:
    get:
      operationId: openSession
      tags: [records]
      summary: Open a session of the stream protocol
      security: []
      responses:
        '101': {description: 'A WebSocket, whose first message is hello.'}
        '426': {$ref: '#/components/responses/Failure', description: The request is not an upgrade to WebSocket version 13.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics:
    get:
      operationId: listTopics
      tags: [topics]
      summary: List or find topics
      description: Without parameters it lists the name, id and number of partitions of every topic. With any parameter it adds sizes, rates, replicas and retention.
      parameters:
        - {name: search, in: query, description: Words that must all occur in the name., schema: {type: string}}
        - name: sort
          in: query
          description: name, partitionCount, sizeBytes, recordsInPerSecond or bytesInPerSecond. Prefix it with - for descending order.
          schema: {type: string, default: name}
        - {name: limit, in: query, schema: {type: integer, minimum: 0, maximum: 10000, default: 100}}
        - {name: records, in: query, description: Adds recordCount to each topic., schema: {type: boolean, default: false}}
        - name: internal
          in: query
          description: Whether to list internal topics too.
          schema: {type: boolean, default: false}
      responses:
        '200':
          description: The topics.
          content:
            application/json:
              schema:
                type: object
                required: [topics]
                properties:
                  topics: {type: array, items: {$ref: '#/components/schemas/Topic'}}
                  count: {type: integer, description: The total number of matching topics.}
                  partitionCount: {type: integer, description: The total number of their partitions.}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    get:
      operationId: getTopic
      tags: [topics]
      summary: Describe a topic, or subscribe to it
      description: An upgrade to WebSocket, or a request that accepts text/event-stream, is a subscription. The parameters are for subscriptions only.
      parameters:
        - name: from
          in: query
          description: latest (the default), earliest, an offset for all partitions, timestamp:MS, resume:TOKEN, last:RECORDS of each partition, table, or table:TOKEN.
          schema: {type: string}
        - {name: partitions, in: query, description: 'Such as 0,2. By default all.', schema: {type: string}}
        - name: tokens
          in: query
          description: Whether subscribed and each records message have a resumeToken.
          schema: {type: boolean, default: false}
        - name: heartbeatMs
          in: query
          description: The time between two nodeStatus messages. By default there are none.
          schema: {type: integer, minimum: 1000, maximum: 300000}
        - name: maxMessageBytes
          in: query
          description: The largest message of several records. The default for JSON over WebSocket is 8192.
          schema: {type: integer, minimum: 1024, maximum: 1048576}
        - {name: onSlow, in: query, schema: {type: string, enum: [wait, skip, latest], default: wait}}
        - name: onOutOfRange
          in: query
          schema: {type: string, enum: [earliest, latest, nearest, error], default: earliest}
        - name: isolation
          in: query
          description: committed (the default) excludes the records of transactions that are open or were aborted.
          schema: {type: string, enum: [committed, uncommitted]}
        - {$ref: '#/components/parameters/decode'}
        - {$ref: '#/components/parameters/schemaVersion'}
        - {$ref: '#/components/parameters/where'}
        - {$ref: '#/components/parameters/select'}
        - name: Last-Event-ID
          in: header
          description: Resumes after this event, and overrides from.
          schema: {type: string}
      responses:
        '200':
          description: The topic, or its records as server-sent events.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Topic'}}
            text/event-stream: {schema: {type: string}}
        '101': {description: A WebSocket with one subscription.}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: createTopic
      tags: [topics]
      summary: Create a topic
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TopicChange'}
            example: {partitions: 1, settings: {key.index.enable: 'true'}}
      responses:
        '201':
          description: The topic.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Topic'}}
        '200':
          description: The request is valid. Nothing was created.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Topic'}}
        '409': {$ref: '#/components/responses/Failure', description: The topic exists.}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      operationId: alterTopic
      tags: [topics]
      summary: Change a topic
      description: Changes the settings and the replication factor, then raises the number of partitions.
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/TopicAlteration'}, example: {settings: {retention.ms: '86400000'}}}
      responses:
        '200':
          description: The topic, or with validateOnly what the new settings would delete.
          content:
            application/json: {schema: {oneOf: [{$ref: '#/components/schemas/Topic'}, {$ref: '#/components/schemas/Preview'}]}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: deleteTopic
      tags: [topics]
      summary: Delete a topic and its records
      responses:
        '200':
          description: The topic was deleted.
          content:
            application/json:
              schema:
                type: object
                required: [name, topicId, deleted]
                properties: {name: {type: string}, topicId: {type: string}, deleted: {type: boolean}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/deletion-preview:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    get:
      operationId: previewDeletion
      tags: [topics]
      summary: Preview the deletion of a topic or all its records
      responses:
        '200':
          description: The preview.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Preview'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/outputs/{key}:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - name: key
        in: path
        required: true
        description: The rest of the path, including slashes, as percent-encoded UTF-8.
        schema: {type: string}
    get:
      operationId: readOutput
      tags: [records]
      summary: Follow an output to its end
      description: Opens a WebSocket, or else sends server-sent events. The topic needs output.enable=true.
      parameters:
        - name: after
          in: query
          description: The epoch and the number of pieces after which to resume, as in 12.57. Last-Event-ID takes precedence.
          schema: {type: string}
        - name: waitMs
          in: query
          description: How long to wait for the opening.
          schema: {type: integer, minimum: 0, maximum: 86400000, default: 60000}
      responses:
        '200':
          description: The beginning, the pieces and the end, each as one JSON value.
          content:
            text/event-stream: {schema: {type: string}}
        '204': {description: Last-Event-ID is that of the end.}
        default: {$ref: '#/components/responses/Failure'}
    put:
      operationId: openOutput
      tags: [records]
      summary: Begin an attempt of an output, and fence earlier ones
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                job: {$ref: '#/components/schemas/OutputJob'}
            example: {}
      responses:
        '200':
          description: The committed state of the output.
          content:
            application/json: {schema: {$ref: '#/components/schemas/OutputState'}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: writeOutput
      tags: [records]
      summary: Append to an output, or end it
      description: A repeated request stores nothing twice.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [epoch, sequence]
              properties:
                epoch: {$ref: '#/components/schemas/GivenLong'}
                sequence: {$ref: '#/components/schemas/GivenLong'}
                pieces: {type: array, maxItems: 10000, items: {type: string}}
                state: {type: string, enum: [open, finished, failed], default: open}
                value: {type: string, description: The result or the reason of an end.}
            example: {epoch: '0', sequence: '0', pieces: [The answer]}
      responses:
        '200':
          description: The committed state of the output.
          content:
            application/json: {schema: {$ref: '#/components/schemas/OutputState'}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: cancelOutput
      tags: [records]
      summary: Cancel an output, unless it has ended
      responses:
        '200':
          description: The committed state of the output.
          content:
            application/json: {schema: {$ref: '#/components/schemas/OutputState'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/erasures:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    post:
      operationId: erase
      tags: [records]
      summary: Erase a key, all keys with a prefix, or one record
      description: Requires erasure.enable on the topic. Give one of key, keyBase64, prefix and prefixBase64, or partition and offset. It is safe to repeat.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                key: {type: string, description: "The key. If the topic's keys have a schema, its JSON or bare text."}
                keyBase64: {type: string, description: The key as it is stored.}
                prefix: {type: string, minLength: 1, description: The beginning of the keys. They must have no schema.}
                prefixBase64: {type: string, minLength: 1}
                dryRun: {type: boolean, default: false, description: 'With a prefix: count its keys and records, and erase nothing.'}
                partition: {type: integer, minimum: 0}
                offset: {$ref: '#/components/schemas/GivenLong'}
            example: {key: c-4711}
      responses:
        '200':
          description: The erasure is committed, so readers no longer get the records. It has id and markers, and a dry run has keys and records.
          content:
            application/json:
              schema:
                type: object
                properties:
                  keys: {$ref: '#/components/schemas/Long'}
                  records: {$ref: '#/components/schemas/Long'}
                  id: {type: string, description: The id for the status.}
                  markers: {type: array, items: {$ref: '#/components/schemas/ErasureMarker'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/erasures/status:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    post:
      operationId: describeErasure
      tags: [records]
      summary: Check whether an erasure is complete
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string}
                rewriteNow: {type: boolean, default: false, description: Whether the replicas remove the bytes at once.}
            example: {id: ARZxMVNo}
      responses:
        '200':
          description: The present status.
          content:
            application/json:
              schema:
                type: object
                required: [complete, waiting, copies]
                properties:
                  complete: {type: boolean}
                  waiting: {type: array, items: {$ref: '#/components/schemas/ErasureObstacle'}}
                  copies: {type: array, items: {$ref: '#/components/schemas/ErasureCopy'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/restore:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    post:
      operationId: restoreTopic
      tags: [topics]
      summary: Restore a deleted topic or deleted records
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                newName: {type: string}
                beforeMs: {$ref: '#/components/schemas/GivenLong'}
                source: {type: string, default: auto}
            example: {newName: saved, source: trash}
      responses:
        '200':
          description: The restore is done.
          content:
            application/json:
              schema:
                type: object
                required: [name, source, backupMs, groups, partitions, warnings]
                properties:
                  name: {type: string}
                  source: {type: string}
                  backupMs: {$ref: '#/components/schemas/Long'}
                  groups: {type: integer}
                  partitions: {type: array, items: {$ref: '#/components/schemas/RestoredPartition'}}
                  warnings: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/split:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    post:
      operationId: splitTopic
      tags: [topics]
      summary: Double a topic's partitions, and keep the order of each key
      description: Waits until the split is finished. A split that has begun continues after a timeout.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                fromPartitions: {type: integer, description: The count before the split. A retry with it joins the same split. Only a dry run may omit it.}
                dryRun: {type: boolean, default: false}
                force: {type: boolean, default: false, description: Split in spite of unorderedClients.}
            example: {dryRun: true}
      responses:
        '200':
          description: The split, or its plan.
          content:
            application/json:
              schema:
                type: object
                required: [name, finished, fromPartitions, partitions, newLeaders, unorderedClients, warnings, notChecked]
                properties:
                  name: {type: string}
                  finished: {type: boolean}
                  fromPartitions: {type: integer}
                  partitions: {type: integer}
                  newLeaders: {type: array, items: {type: integer}, description: The leader of each new partition; -1 for none.}
                  unorderedClients: {type: array, items: {type: string}, description: 'The clients that were seen and cannot take part, each with what will happen to it.'}
                  warnings: {type: array, items: {type: string}, description: 'The clients that may be affected, but need no force.'}
                  notChecked: {type: array, items: {type: string}, description: The kinds of such clients that could not be seen.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/accept-loss:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    post:
      operationId: acceptLoss
      tags: [topics]
      summary: Accept data loss to bring a partition back online
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties: {partition: {type: integer}, dryRun: {type: boolean, default: false}}
            example: {partition: 0, dryRun: true}
      responses:
        '200':
          description: The outcome for each partition.
          content:
            application/json:
              schema:
                type: object
                required: [name, dryRun, partitions]
                properties:
                  name: {type: string}
                  dryRun: {type: boolean}
                  partitions: {type: array, items: {$ref: '#/components/schemas/Loss'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/settings:
    get:
      operationId: listTopicSettings
      tags: [topics]
      summary: Describe the topic settings
      responses:
        '200':
          description: The settings.
          content:
            application/json:
              schema:
                type: object
                required: [settings]
                properties: {settings: {type: array, items: {$ref: '#/components/schemas/TopicSettingInfo'}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/trash:
    get:
      operationId: listTrash
      tags: [topics]
      summary: List the trash of all nodes
      parameters:
        - {name: topic, in: query, description: List only this topic., schema: {type: string}}
      responses:
        '200':
          description: The entries.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Trash'}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: purgeTrash
      tags: [topics]
      summary: Purge the trash
      description: Requires either topic or all=true.
      parameters:
        - {name: topic, in: query, schema: {type: string}}
        - {name: all, in: query, schema: {type: boolean}}
      responses:
        '200':
          description: The purged entries. Some records remain unless setAside and missingNodes are empty.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Trash'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/transactions:
    post:
      operationId: writeTransaction
      tags: [transactions]
      summary: Write to several topics atomically
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                topics: {type: array, items: {$ref: '#/components/schemas/TopicRecords'}, description: Each topic may appear once.}
                transactionalId: {type: string, description: 'The client''s own id, the same in all its transactions.'}
                commitId:
                  type: string
                  description: A unique value for each transaction of this id. A retry is recognized only until the next transaction of this id is committed.
                previousCommitId: {type: [string, 'null'], description: 'If another one was committed since, the error is PRODUCER_FENCED.'}
                group: {type: string}
                memberId: {type: string}
                memberEpoch: {type: integer, default: -1}
                offsets:
                  type: array
                  items: {$ref: '#/components/schemas/CommitPosition'}
                  description: Offsets of the group to commit atomically with the records.
            example:
              topics:
                - {topic: orders, records: [{key: '17', value: paid}]}
              transactionalId: shop-1
              commitId: order-17
      responses:
        '200':
          description: The transaction is committed, and its records are visible to consumers.
          content:
            application/json:
              schema:
                type: object
                required: [topics, duplicate, lastCommitId]
                properties:
                  topics: {type: array, items: {$ref: '#/components/schemas/TopicResults'}}
                  duplicate: {type: boolean, description: Whether an earlier request already committed this transaction. If so there are no results.}
                  lastCommitId: {type: string}
                  idempotencyChecked: {type: boolean, description: "Only with Idempotency-Key, which is refused without a commitId. Always false."}
        default: {$ref: '#/components/responses/Failure'}

  /v1/transactions/open:
    get:
      operationId: listTransactions
      tags: [transactions]
      summary: List open transactions
      description: Fails unless every coordinator responds.
      responses:
        '200':
          description: The 100 oldest transactions, and the total count.
          content:
            application/json:
              schema:
                type: object
                required: [transactions, count]
                properties:
                  transactions: {type: array, items: {$ref: '#/components/schemas/OpenTransaction'}}
                  count: {type: integer}
        default: {$ref: '#/components/responses/Failure'}

  /v1/transactions/abort:
    post:
      operationId: abortTransaction
      tags: [transactions]
      summary: Abort an open transaction
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [transactionalId, startMs]
              properties: {transactionalId: {type: string}, startMs: {$ref: '#/components/schemas/GivenLong'}}
            example: {transactionalId: shop-1, startMs: '1766540000000'}
      responses:
        '200':
          description: The abort is decided.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Aborted'}}
        '409': {$ref: '#/components/responses/Failure', description: The transaction is no longer open.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/topics/{topic}/abort-transaction:
    parameters:
      - {$ref: '#/components/parameters/topic'}
    post:
      operationId: abortHangingTransaction
      tags: [transactions]
      summary: Abort a hanging transaction in one partition
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [partition, startOffset]
              properties:
                partition: {type: integer}
                startOffset: {$ref: '#/components/schemas/GivenLong', description: The partition's lastStableOffset.}
            example: {partition: 0, startOffset: '41'}
      responses:
        '200':
          description: The transaction was aborted.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Aborted'}}
        '409': {$ref: '#/components/responses/Failure', description: 'No transaction starts at that offset, or a coordinator knows it.'}
        default: {$ref: '#/components/responses/Failure'}

  /v1/groups:
    get:
      operationId: listGroups
      tags: [groups]
      summary: List consumer groups
      responses:
        '200':
          description: The groups.
          content:
            application/json:
              schema:
                type: object
                required: [groups]
                properties:
                  groups: {type: array, items: {$ref: '#/components/schemas/ListedGroup'}}
                  notExamined: {type: integer}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/groups/{group}:
    parameters:
      - {$ref: '#/components/parameters/group'}
    get:
      operationId: getGroup
      tags: [groups]
      summary: Describe a group
      responses:
        '200':
          description: The group's members, committed offsets and lag.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Group'}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: deleteGroup
      tags: [groups]
      summary: Delete a group and its offsets
      responses:
        '200':
          description: The group was deleted.
          content:
            application/json:
              schema:
                type: object
                required: [name, deleted]
                properties: {name: {type: string}, deleted: {type: boolean}}
        '409': {$ref: '#/components/responses/Failure', description: The group has active members.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/groups/{group}/positions:
    parameters:
      - {$ref: '#/components/parameters/group'}
    post:
      operationId: movePositions
      tags: [groups]
      summary: Reset a group's offsets for a topic
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [topic, to]
              properties:
                topic: {type: string}
                to: {type: string, enum: [earliest, latest, timestamp]}
                timestampMs: {$ref: '#/components/schemas/GivenLong'}
                validateOnly: {type: boolean, default: false}
            example: {topic: orders, to: earliest}
      responses:
        '200':
          description: The old and new offset of each partition.
          content:
            application/json:
              schema:
                type: object
                required: [topic, partitions, allowed, message]
                properties:
                  topic: {type: string}
                  partitions: {type: array, items: {$ref: '#/components/schemas/MovedPosition'}}
                  allowed: {type: boolean, description: False if active members prevent the reset.}
                  message: {type: string}
        '409': {$ref: '#/components/responses/Failure', description: 'The group has members, and validateOnly is not set.'}
        default: {$ref: '#/components/responses/Failure'}

  /v1/groups/{group}/skip:
    parameters:
      - {$ref: '#/components/parameters/group'}
    post:
      operationId: skipRecord
      tags: [groups]
      summary: Skip a record
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [topic, partition, position, offset]
              properties:
                topic: {type: string}
                partition: {type: integer}
                position: {$ref: '#/components/schemas/GivenLong', description: The expected committed offset.}
                offset:
                  $ref: '#/components/schemas/GivenLong'
                  description: The record's offset. It is higher than the position if markers or deleted records come first.
            example: {topic: orders, partition: 0, position: '0', offset: '0'}
      responses:
        '200':
          description: The new committed offset.
          content:
            application/json:
              schema:
                type: object
                required: [position]
                properties: {position: {$ref: '#/components/schemas/Long'}}
        '400': {$ref: '#/components/responses/Failure', description: The group's committed offset differs from position.}
        '409': {$ref: '#/components/responses/Failure', description: The group has members.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/queues:
    get:
      operationId: listQueues
      tags: [queues]
      summary: List queues
      responses:
        '200':
          description: The queues.
          content:
            application/json:
              schema:
                type: object
                required: [queues]
                properties:
                  queues: {type: array, items: {$ref: '#/components/schemas/ListedGroup'}}
                  notExamined: {type: integer}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/queues/{group}:
    parameters:
      - {$ref: '#/components/parameters/group'}
    get:
      operationId: getQueue
      tags: [queues]
      summary: Describe a queue
      responses:
        '200':
          description: The queue's settings, and its statistics in total and per partition.
          content:
            application/json:
              schema:
                type: object
                required: [name, state, memberCount, settings, lag, waiting, withheld, locked, delayed, moving, dead, behindMs, partitions]
                properties:
                  name: {type: string}
                  state: {type: string}
                  memberCount: {type: integer}
                  settings: {type: object, additionalProperties: {type: string}}
                  incomplete: {type: boolean, description: 'Present if it reads topics that the client may not describe. The totals leave those out, and are unknown in place of 0.'}
                  lag: {$ref: '#/components/schemas/LongOrNull'}
                  waiting: {$ref: '#/components/schemas/LongOrNull'}
                  withheld: {$ref: '#/components/schemas/LongOrNull'}
                  locked: {$ref: '#/components/schemas/LongOrNull'}
                  delayed: {$ref: '#/components/schemas/LongOrNull'}
                  moving: {$ref: '#/components/schemas/LongOrNull'}
                  dead: {$ref: '#/components/schemas/LongOrNull', description: 'All that have become dead letters since the queue began or was reset.'}
                  deadLetters: {$ref: '#/components/schemas/LongOrNull', description: The dead letters that can be redelivered now.}
                  goneDeadLetters: {$ref: '#/components/schemas/LongOrNull', description: Those that the topic has deleted or the queue has forgotten.}
                  behindMs: {$ref: '#/components/schemas/LongOrNull'}
                  partitions: {type: array, items: {$ref: '#/components/schemas/QueuePartition'}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      operationId: alterQueue
      tags: [queues]
      summary: Change a queue's settings, even before it exists
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [settings]
              properties: {settings: {$ref: '#/components/schemas/SettingChanges'}}
            example: {settings: {share.order: key}}
      responses:
        '200':
          description: The queue's own settings.
          content:
            application/json:
              schema:
                type: object
                required: [name, settings]
                properties: {name: {type: string}, settings: {type: object, additionalProperties: {type: string}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/queues/{group}/take:
    parameters:
      - {$ref: '#/components/parameters/group'}
    post:
      operationId: takeRecords
      tags: [queues]
      summary: Acquire records from a queue, creating the queue if necessary
      parameters:
        - {$ref: '#/components/parameters/decode'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [topics]
              properties:
                topics: {type: array, items: {type: string}}
                maxRecords:
                  type: integer
                  minimum: 1
                  default: 1
                  description: Up to stream.max.locked.records. Fewer may be returned even if more are waiting.
                waitMs:
                  type: integer
                  minimum: 0
                  maximum: 30000
                  default: 0
                  description: How long to wait if no records are available.
                fromEarliest:
                  type: boolean
                  description: True starts a new queue at the earliest record, overriding share.auto.offset.reset. False starts it at the end, unless that is set.
            example: {topics: [orders], waitMs: 20000, fromEarliest: true}
      responses:
        '200':
          description: The locked records.
          content:
            application/json:
              schema:
                type: object
                required: [records, lockMs, takeId]
                properties:
                  records: {type: array, items: {$ref: '#/components/schemas/Record'}}
                  lockMs: {type: integer}
                  takeId: {type: string, description: Needed to return these records.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/queues/{group}/acknowledge:
    parameters:
      - {$ref: '#/components/parameters/group'}
    post:
      operationId: acknowledgeRecords
      tags: [queues]
      summary: Accept, release, reject or return records, or renew their locks
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [items]
              properties:
                items: {type: array, items: {$ref: '#/components/schemas/Acknowledgement'}}
                reason: {type: string, description: The reason to attach to resulting dead letters. Truncated to 1000 characters.}
                takeId: {type: string, description: From the response that delivered the records. Required for items of type return.}
            example: {items: [{topic: orders, partition: 0, first: '12', deliveryCount: 1, type: accept}]}
      responses:
        '200':
          description: All items were applied except those listed as refused. The status is 200 even if some were refused.
          content:
            application/json:
              schema:
                type: object
                required: [refused]
                properties: {refused: {type: array, items: {$ref: '#/components/schemas/RefusedRange'}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/queues/{group}/peek:
    parameters:
      - {$ref: '#/components/parameters/group'}
    post:
      operationId: peekQueue
      tags: [queues]
      summary: List unfinished records without locking them
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                topic: {type: string}
                partition: {type: integer}
                offset: {$ref: '#/components/schemas/GivenLong'}
                fromOffset: {$ref: '#/components/schemas/GivenLong', description: 'The first offset to list, for paging. It needs topic and partition.'}
                maxRecords: {type: integer, minimum: 1, maximum: 1000, default: 10}
                dead: {type: boolean, description: List the dead letters that can be delivered again instead.}
            example: {topic: orders, maxRecords: 10}
      responses:
        '200':
          description: Their offsets. Read keys and values from the topic.
          content:
            application/json:
              schema:
                type: object
                required: [records, failed]
                properties:
                  records: {type: array, items: {$ref: '#/components/schemas/PeekedRecord'}}
                  failed: {type: array, items: {$ref: '#/components/schemas/QueueResult'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/queues/{group}/purge:
    parameters:
      - {$ref: '#/components/parameters/group'}
    post:
      operationId: purgeQueue
      tags: [queues]
      summary: Purge records that no worker has locked
      description: Applies to all records, or to one topic, partition or offset.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                all: {type: boolean}
                dead: {type: boolean, description: Discard dead letters instead.}
                topic: {type: string}
                partition: {type: integer}
                offset: {$ref: '#/components/schemas/GivenLong'}
            example: {all: true}
      responses:
        '200':
          description: The total count, and each partition's count or error.
          content:
            application/json:
              schema:
                type: object
                required: [purged, partitions]
                properties:
                  purged: {$ref: '#/components/schemas/Long'}
                  partitions: {type: array, items: {$ref: '#/components/schemas/QueueResult'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/queues/{group}/redeliver:
    parameters:
      - {$ref: '#/components/parameters/group'}
    post:
      operationId: redeliverDeadLetters
      tags: [queues]
      summary: Redeliver dead letters to this queue only
      description: Applies to all dead letters, or to one topic, partition or offset.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                all: {type: boolean}
                force: {type: boolean, description: 'Redeliver even if the 0.3.0 command line may have requeued them, or if the queue uses key order and partitions were added.'}
                topic: {type: string}
                partition: {type: integer}
                offset: {$ref: '#/components/schemas/GivenLong'}
            example: {all: true}
      responses:
        '200':
          description: The total count, and each partition's count or error.
          content:
            application/json:
              schema:
                type: object
                required: [redelivered, partitions]
                properties:
                  redelivered: {$ref: '#/components/schemas/Long'}
                  partitions: {type: array, items: {$ref: '#/components/schemas/QueueResult'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/connections:
    get:
      operationId: listConnections
      tags: [access]
      summary: List the WebSocket, TCP and event-stream connections of all nodes
      parameters:
        - {name: search, in: query, description: 'A part of the user, subject, client id or address.', schema: {type: string}}
      responses:
        '200':
          description: The 200 oldest connections, with up to 20 subscriptions each.
          content:
            application/json:
              schema:
                type: object
                required: [count, connections, missing]
                properties:
                  count: {type: integer, description: The total number of matching connections.}
                  issuer: {type: string, description: 'The user, if it lacks the permission on the cluster. Only the tickets that it has issued are covered then.'}
                  connections:
                    type: array
                    items:
                      type: object
                      properties:
                        node: {type: integer}
                        user: {type: string}
                        subject: {type: string}
                        clientId: {type: string}
                        address: {type: string}
                        sinceMs: {$ref: '#/components/schemas/Long'}
                        subscriptions:
                          type: array
                          items:
                            type: object
                            properties:
                              topic: {type: string}
                              lag: {$ref: '#/components/schemas/Long', description: 'The offsets that are yet to be sent or skipped; -1 if unknown.'}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: disconnectSubject
      tags: [access]
      summary: Disconnect the pages of a subject
      parameters:
        - {name: subject, in: query, required: true, schema: {type: string}}
      responses:
        '200':
          description: The number of closed connections.
          content:
            application/json:
              schema:
                type: object
                required: [disconnected, missing]
                properties:
                  disconnected: {type: integer}
                  stored: {type: boolean, description: 'Whether the cluster has stored the disconnect. If not, a node accepts the earlier tickets after its restart.'}
                  issuer: {type: string, description: 'The user, if it lacks the permission on the cluster. Only the tickets that it has issued are covered then.'}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/tickets:
    post:
      operationId: issueTicket
      tags: [access]
      summary: Issue a ticket that grants a page some of the user's permissions
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: Requires either permissions, or topics and operations.
              properties:
                subject: {type: string, description: The end user whom the ticket identifies.}
                producerByteRate: {type: integer, minimum: 1, description: The subject's produce quota in bytes per second per node.}
                consumerByteRate: {type: integer, minimum: 1, description: The subject's consume quota in bytes per second per node.}
                permissions:
                  type: object
                  description: The operations and limits of each topic, by its name or by a prefix with a * at the end.
                  additionalProperties:
                    type: object
                    required: [operations]
                    properties:
                      operations: {type: array, items: {type: string, enum: [read, write, write-all-keys, cancel, describe, describe-configs, all]}}
                      keyPrefixes: {type: array, items: {type: string}}
                      where: {type: string}
                      select: {type: string}
                      writeKeyPrefixes: {type: array, items: {type: string}}
                topics:
                  type: array
                  items: {type: string}
                  description: Topic names, or prefixes that end in *.
                operations: {type: array, items: {type: string, enum: [read, write, write-all-keys, cancel, describe, describe-configs, all]}}
                keyPrefixes: {type: array, items: {type: string}, description: The page can read only keys with one of these prefixes.}
                where: {type: string, description: The page reads only records that meet this condition.}
                select: {type: string, description: The page reads only these fields.}
                writeKeyPrefixes: {type: array, items: {type: string}, description: The page can write only keys with one of these prefixes. Defaults to keyPrefixes.}
                seconds: {type: integer, minimum: 1, description: The ticket's lifetime. Defaults to the maximum.}
                label: {type: string, description: Up to 100 characters for the log.}
            example: {topics: [orders], operations: [read], keyPrefixes: [ann/], seconds: 300}
      responses:
        '201':
          description: The ticket, to be sent as a bearer token, and a warning if a client can evade its restrictions by omitting it.
          content:
            application/json: {schema: {type: object, required: [ticket], properties: {ticket: {type: string}, warning: {type: string}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/tickets/current:
    delete:
      operationId: endTicket
      tags: [access]
      summary: End the ticket that authenticates this request, and close its connections
      responses:
        '200':
          description: The ticket has ended. The other tickets of its issuer and subject stay valid.
          content:
            application/json:
              schema:
                type: object
                required: [disconnected, stored, issuer, missing]
                properties:
                  disconnected: {type: integer, description: The connections that were still open when their node was asked.}
                  stored: {type: boolean, description: 'Whether the cluster has stored the end. If not, the missing nodes accept the ticket, and so does a node after its restart.'}
                  issuer: {type: string}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/whoami:
    get:
      operationId: whoami
      tags: [access]
      summary: Get the authenticated identity
      responses:
        '200':
          description: The client's user and groups.
          content:
            application/json:
              schema:
                type: object
                required: [user, groups, superUser, ticket, expiresInMs]
                properties:
                  user: {type: string}
                  groups: {type: array, items: {type: string}}
                  superUser: {type: boolean}
                  mayDescribeCluster: {type: boolean, description: Whether the client has DESCRIBE on the cluster.}
                  mayDescribeSettings: {type: boolean, description: Whether the client has DESCRIBE_CONFIGS on the cluster.}
                  ticket: {type: boolean}
                  expiresInMs: {$ref: '#/components/schemas/Long', description: 0 for never.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster:
    get:
      operationId: getCluster
      tags: [cluster]
      summary: Describe the cluster
      responses:
        '200':
          description: The cluster as this node knows it.
          content:
            application/json:
              schema:
                type: object
                required: [clusterId, name, nodeId, state, serverVersion, metadataVersion, features, leaseLapsedMs, controller, voters, learners, brokers, topicCount, partitionCount,
                  offlinePartitionCount, underReplicatedPartitionCount, missing]
                properties:
                  clusterId: {type: string}
                  name: {type: string, description: The setting cluster.name.}
                  nodeId: {type: integer, description: The responding node.}
                  state: {type: string}
                  serverVersion: {type: string}
                  metadataVersion: {$ref: '#/components/schemas/Long'}
                  features: {type: array, items: {type: string}, description: Such as transactions.}
                  leaseLapsedMs:
                    $ref: '#/components/schemas/Long'
                    description: While this is above 0, controller is -1 and the other fields may be stale.
                  controller: {type: integer}
                  voters: {type: array, items: {type: integer}}
                  learners: {type: array, items: {type: integer}}
                  brokers: {type: array, items: {$ref: '#/components/schemas/Broker'}}
                  topicCount: {type: integer}
                  partitionCount: {type: integer}
                  offlinePartitionCount: {type: integer}
                  underReplicatedPartitionCount: {type: integer}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster/settings:
    get:
      operationId: getClusterSettings
      tags: [cluster]
      summary: Show the broker settings of all nodes
      parameters:
        - name: name
          in: query
          description: Return only these settings.
          schema: {type: array, items: {type: string}}
      responses:
        '200':
          description: The settings.
          content:
            application/json: {schema: {$ref: '#/components/schemas/BrokerSettings'}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      operationId: alterClusterSettings
      tags: [cluster]
      summary: Change broker settings of all nodes
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BrokerChange'}
            example: {settings: {max.connections: '5000'}, validateOnly: true}
      responses:
        '200':
          description: All settings were changed.
          content:
            application/json: {schema: {$ref: '#/components/schemas/BrokerChanged'}}
        '400': {$ref: '#/components/responses/Failure', description: No setting was changed. The message has the reason.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster/brokers/{node}/settings:
    parameters:
      - {$ref: '#/components/parameters/node'}
    get:
      operationId: getNodeSettings
      tags: [cluster]
      summary: Show the broker settings of one node
      parameters:
        - name: name
          in: query
          description: Return only these settings.
          schema: {type: array, items: {type: string}}
      responses:
        '200':
          description: The settings.
          content:
            application/json: {schema: {$ref: '#/components/schemas/BrokerSettings'}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      operationId: alterNodeSettings
      tags: [cluster]
      summary: Change broker settings of one node
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BrokerChange'}
            example: {settings: {max.connections: '5000'}, validateOnly: false}
      responses:
        '200':
          description: All settings were changed.
          content:
            application/json: {schema: {$ref: '#/components/schemas/BrokerChanged'}}
        '400': {$ref: '#/components/responses/Failure', description: No setting was changed. The message has the reason.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster/brokers/{node}/can-stop:
    parameters:
      - {$ref: '#/components/parameters/node'}
    get:
      operationId: canStop
      tags: [cluster]
      summary: Check whether a broker can be stopped safely
      responses:
        '200':
          description: The result, whether or not the broker can be stopped.
          content:
            application/json:
              schema:
                type: object
                required: [nodeId, canStop, reasons]
                properties:
                  nodeId: {type: integer}
                  canStop: {type: boolean}
                  reasons: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster/brokers/{node}/drain:
    parameters:
      - {$ref: '#/components/parameters/node'}
    get:
      operationId: previewDrain
      tags: [cluster]
      summary: Preview a drain
      responses:
        '200':
          description: The effects.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NodeRemoval'}}
        '403':
          $ref: '#/components/responses/Failure'
          description: POLICY_VIOLATION if no other node or no majority would run.
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: drain
      tags: [cluster]
      summary: Drain a broker by moving its replicas to other brokers
      responses:
        '200':
          description: The drain has begun.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NodeRemoval'}}
        '403':
          $ref: '#/components/responses/Failure'
          description: POLICY_VIOLATION if no other node or no majority would run.
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: cancelDrain
      tags: [cluster]
      summary: Cancel a drain
      responses:
        '200':
          description: The drain was cancelled.
          content:
            application/json:
              schema:
                type: object
                required: [nodeId, draining, replicas]
                properties: {nodeId: {type: integer}, draining: {type: boolean}, replicas: {type: integer}}
        '403': {$ref: '#/components/responses/Failure', description: POLICY_VIOLATION on a single node.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster/brokers/{node}/forget:
    parameters:
      - {$ref: '#/components/parameters/node'}
    get:
      operationId: previewForget
      tags: [cluster]
      summary: Preview the removal of a broker
      responses:
        '200':
          description: The effects.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NodeRemoval'}}
        '403':
          $ref: '#/components/responses/Failure'
          description: POLICY_VIOLATION as for a drain, and if the broker runs or may hold a last copy.
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: forget
      tags: [cluster]
      summary: Remove a stopped broker from the cluster
      responses:
        '200':
          description: The broker was removed.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NodeRemoval'}}
        '403':
          $ref: '#/components/responses/Failure'
          description: POLICY_VIOLATION as for a drain, and if the broker runs or may hold a last copy.
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster/rebalance:
    post:
      operationId: rebalance
      tags: [cluster]
      summary: Rebalance disk use, replicas and leaders
      responses:
        '200':
          description: The number of moves that have begun or are planned.
          content:
            application/json: {schema: {type: object, required: [moves], properties: {moves: {type: integer}}}}
        '403':
          $ref: '#/components/responses/Failure'
          description: POLICY_VIOLATION if no other node or no majority would run.
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster/plan:
    get:
      operationId: planMoves
      tags: [cluster]
      summary: Get the effect of moves on disk use, without making changes
      parameters:
        - name: action
          in: query
          description: The moves that the cluster is making, or those of a rebalance or a drain.
          schema: {type: string, enum: [current, rebalance, drain], default: current}
        - name: node
          in: query
          description: The node of a drain.
          schema: {type: integer}
      responses:
        '200':
          description: The plan, including moves in progress. The trash counts as free space.
          content:
            application/json:
              schema:
                type: object
                required: [moves, blocked, bytesToCopy, missingBytes, secondsLeft, rateMeasured, nodes]
                properties:
                  moves: {type: integer, description: The partitions that change.}
                  blocked: {type: integer, description: The replicas for which no node has enough disk space.}
                  bytesToCopy: {$ref: '#/components/schemas/Long'}
                  missingBytes: {$ref: '#/components/schemas/Long'}
                  secondsLeft: {type: number}
                  rateMeasured: {type: boolean, description: False if secondsLeft is only a lower bound.}
                  throttledNode: {type: integer, description: The node whose throttle determines secondsLeft.}
                  nodes:
                    type: array
                    items:
                      type: object
                      required: [nodeId, capacityBytes, sharesVolume, usedBytes, usedBytesAfter, replicas, replicasAfter, bytesToCopy, missingBytes, bytesPerSecond, throttleBytesPerSecond]
                      properties:
                        nodeId: {type: integer}
                        capacityBytes: {$ref: '#/components/schemas/Long'}
                        sharesVolume: {type: boolean}
                        usedBytes: {$ref: '#/components/schemas/Long'}
                        usedBytesAfter: {$ref: '#/components/schemas/Long'}
                        replicas: {type: integer}
                        replicasAfter: {type: integer}
                        bytesToCopy: {$ref: '#/components/schemas/Long'}
                        missingBytes: {$ref: '#/components/schemas/Long'}
                        bytesPerSecond: {$ref: '#/components/schemas/Long'}
                        throttleBytesPerSecond: {$ref: '#/components/schemas/Long'}
                  traffic:
                    type: array
                    description: The writes and reads of the partitions that each node leads, averaged over the last minutes.
                    items:
                      type: object
                      required: [nodeId, bytesPerSecond, bytesPerSecondAfter]
                      properties:
                        nodeId: {type: integer}
                        bytesPerSecond: {$ref: '#/components/schemas/Long'}
                        bytesPerSecondAfter: {$ref: '#/components/schemas/Long'}
        '403':
          $ref: '#/components/responses/Failure'
          description: POLICY_VIOLATION on a single node.
        default: {$ref: '#/components/responses/Failure'}

  /v1/cluster/moves:
    get:
      operationId: listMoves
      tags: [cluster]
      summary: Get the progress of drains and reassignments
      responses:
        '200':
          description: The total count, and up to 1,000 moves in topics that the client may describe.
          content:
            application/json:
              schema:
                type: object
                required: [count, bytesLeft, bytesPerSecond, moves]
                properties:
                  count: {type: integer}
                  bytesLeft: {$ref: '#/components/schemas/Long'}
                  bytesPerSecond: {type: number}
                  moves: {type: array, items: {$ref: '#/components/schemas/Move'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/links:
    get:
      operationId: listLinks
      tags: [links]
      summary: List the links to other clusters
      responses:
        '200':
          description: The links with their mirrors and lags.
          content:
            application/json:
              schema:
                type: object
                required: [links]
                properties: {links: {type: array, items: {$ref: '#/components/schemas/Link'}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/links/{link}:
    parameters:
      - {$ref: '#/components/parameters/link'}
    get:
      operationId: getLink
      tags: [links]
      summary: Describe a link
      responses:
        '200':
          description: The link.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Link'}}
        default: {$ref: '#/components/responses/Failure'}
    put:
      operationId: createLink
      tags: [links]
      summary: Create a link
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LinkChange'}
            example: {settings: {bootstrap.servers: 'kafka.example:9092'}}
      responses:
        '200':
          description: The link was created.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Named'}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      operationId: alterLink
      tags: [links]
      summary: Change a link
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/LinkChange'}, example: {overrides: {retention.ms: '60000'}}}
      responses:
        '200':
          description: The link was changed.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Named'}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: deleteLink
      tags: [links]
      summary: Delete a link that has no read-only mirror
      responses:
        '200':
          description: The link was deleted.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Named'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/links/{link}/pause:
    parameters:
      - {$ref: '#/components/parameters/link'}
    post:
      operationId: pauseLink
      tags: [links]
      summary: Pause mirroring
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/LinkSwitch'}, example: {}}
      responses:
        '200':
          description: The state change has started.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Named'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/links/{link}/resume:
    parameters:
      - {$ref: '#/components/parameters/link'}
    post:
      operationId: resumeLink
      tags: [links]
      summary: Resume mirroring, or cancel a promotion
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/LinkSwitch'}, example: {}}
      responses:
        '200':
          description: The state change has started.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Named'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/links/{link}/comparisons:
    parameters:
      - {$ref: '#/components/parameters/link'}
    post:
      operationId: compareLink
      tags: [links]
      summary: Compare the source cluster with this cluster
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/NewLinkComparison'}, example: {records: true}}
      responses:
        '200':
          description: The result, or the progress if it takes more than about a second.
          content:
            application/json: {schema: {$ref: '#/components/schemas/LinkComparison'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/links/{link}/comparisons/{comparison}:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {name: comparison, in: path, required: true, schema: {type: string}, description: 'Its id, or promotion for the last one that a promotion has made.'}
    get:
      operationId: getLinkComparison
      tags: [links]
      summary: Get the progress or result of a comparison
      responses:
        '200':
          description: The result, or the progress if it takes more than about a second.
          content:
            application/json: {schema: {$ref: '#/components/schemas/LinkComparison'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/links/{link}/promote:
    parameters:
      - {$ref: '#/components/parameters/link'}
    post:
      operationId: promoteLink
      tags: [links]
      summary: Promote mirrors, making them writable once both clusters match
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/LinkPromotion'}, example: {accept: ['group:trial'], timeoutMs: 300000}}
      responses:
        '200':
          description: The state change has started.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Named'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/links/{link}/failover:
    parameters:
      - {$ref: '#/components/parameters/link'}
    post:
      operationId: failoverLink
      tags: [links]
      summary: Fail over, making mirrors writable without waiting for the source
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/LinkSwitch'}, example: {}}
      responses:
        '200':
          description: The state change has started.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Named'}}
        default: {$ref: '#/components/responses/Failure'}

  /health/live:
    get:
      operationId: live
      tags: [monitoring]
      summary: Check liveness
      security: []
      responses:
        '200':
          description: The process is responding.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        default: {$ref: '#/components/responses/Failure'}

  /health/ready:
    get:
      operationId: ready
      tags: [monitoring]
      summary: Check readiness
      security: []
      responses:
        '200':
          description: The node is serving requests.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        '503':
          description: The node is starting or stopping.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        default: {$ref: '#/components/responses/Failure'}

  /health/serving:
    get:
      operationId: serving
      tags: [monitoring]
      summary: Check whether a load balancer should send clients here
      security: []
      responses:
        '200':
          description: The node is ready, and reaches its cluster.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        '503':
          description: The node is starting, stopping or isolated.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        default: {$ref: '#/components/responses/Failure'}

  /health/accepting:
    get:
      operationId: accepting
      tags: [monitoring]
      summary: Check whether a load balancer should send new streams here
      security: []
      responses:
        '200':
          description: The node is serving, and has memory for new WebSockets and event streams.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        '503':
          description: The node is starting, stopping, isolated or full. A full node sends Retry-After.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        default: {$ref: '#/components/responses/Failure'}

  /health/caught-up:
    get:
      operationId: caughtUp
      tags: [monitoring]
      summary: Check whether the node has caught up
      security: []
      parameters:
        - {name: current, in: query, description: 'Also fail while the node is out of sync again or cut off from the controller, and knows that another node is ready.', schema: {type: boolean, default: false}}
      responses:
        '200':
          description: The node has caught up.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        '503':
          description: The node is starting, catching up or stopping.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Health'}}
        default: {$ref: '#/components/responses/Failure'}

  /metrics:
    get:
      operationId: getMetrics
      tags: [monitoring]
      summary: Show all metrics
      responses:
        '200':
          description: In Prometheus's text format.
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/problems:
    get:
      operationId: listProblems
      tags: [monitoring]
      summary: List the cluster's problems and their causes
      responses:
        '200':
          description: At most 50 problems, the most severe first.
          content:
            application/json:
              schema:
                type: object
                required: [sentence, problems, missing]
                properties:
                  sentence: {type: string}
                  headline: {type: string, description: 'The same summary, beginning with the problems that reject clients.'}
                  problems: {type: array, items: {$ref: '#/components/schemas/Problem'}}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}

  /v1/why:
    get:
      operationId: why
      tags: [monitoring]
      summary: Diagnose one resource
      parameters:
        - name: about
          in: query
          required: true
          description: group G, topic T, partition T 3, node 2, link L or client C.
          schema: {type: string}
      responses:
        '200':
          description: The diagnosis.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Problem'}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/events:
    get:
      operationId: listEvents
      tags: [monitoring]
      summary: List recent changes to nodes, leaders, topics, settings and group membership
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, default: 100}}
      responses:
        '200':
          description: The events, newest first.
          content:
            application/json:
              schema:
                type: object
                required: [events]
                properties: {events: {type: array, items: {$ref: '#/components/schemas/Event'}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/history:
    get:
      operationId: getHistory
      tags: [monitoring]
      summary: Show rates per second over the last hour
      parameters:
        - name: of
          in: query
          description: records or bytes of the cluster, topic:T for its records, or group:G for its lag in seconds.
          schema: {type: string, default: records}
        - {name: minutes, in: query, schema: {type: integer, minimum: 1, maximum: 60, default: 60}}
      responses:
        '200':
          description: The time series. Each node keeps one hour in memory.
          content:
            application/json:
              schema:
                type: object
                required: [times, series, marks, missing]
                properties:
                  times:
                    type: array
                    items: {type: integer}
                    description: In seconds since 1970, in steps of 20 s, or of a minute for topics and groups.
                  series: {type: array, items: {$ref: '#/components/schemas/Series'}}
                  marks: {type: array, items: {$ref: '#/components/schemas/Mark'}}
                  missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
        default: {$ref: '#/components/responses/Failure'}

  /:
    get:
      operationId: getConsole
      tags: [files]
      summary: Open the console
      security: []
      responses:
        '200':
          description: Its page.
          content: {text/html: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Failure'}

  /console/{file}:
    parameters:
      - {$ref: '#/components/parameters/file'}
    get:
      operationId: getConsoleFile
      tags: [files]
      summary: Get a file of the console
      security: []
      responses:
        '200':
          description: The file.
          content: {'*/*': {schema: {type: string}}}
        '404': {$ref: '#/components/responses/Failure', description: There is no such file.}
        default: {$ref: '#/components/responses/Failure'}

  /docs/{file}:
    parameters:
      - {$ref: '#/components/parameters/file'}
    get:
      operationId: getManualFile
      tags: [files]
      summary: Get a page or another file of the manual
      security: []
      responses:
        '200':
          description: The file. A path that ends with a slash gives the index of that folder.
          content: {'*/*': {schema: {type: string}}}
        '302': {description: The path /docs lacks its slash.}
        '304': {description: The file has the ETag that If-None-Match names.}
        '404': {$ref: '#/components/responses/Failure', description: There is no such file.}
        default: {$ref: '#/components/responses/Failure'}

  /millrace.js:
    get:
      operationId: getClient
      tags: [files]
      summary: Get the JavaScript client
      security: []
      responses:
        '200':
          description: A module. Its types are in millrace.d.ts of the npm package.
          content: {text/javascript: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Failure'}

  /openapi.yaml:
    get:
      operationId: getDescription
      tags: [files]
      summary: Get this description
      security: []
      responses:
        '200':
          description: OpenAPI 3.1.
          content: {application/yaml: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Failure'}

components:
  securitySchemes:
    password: {type: http, scheme: basic}
    token: {type: http, scheme: bearer, description: 'A ticket, or a token of an OAuth 2.0 server.'}
  parameters:
    topic:
      name: topic
      in: path
      required: true
      description: 1 to 249 of the characters A-Z, a-z, 0-9, dot, underscore and hyphen.
      schema: {type: string}
    group: {name: group, in: path, required: true, schema: {type: string}}
    link: {name: link, in: path, required: true, schema: {type: string}}
    node:
      name: node
      in: path
      required: true
      description: The id of a broker.
      schema: {type: integer}
    key:
      name: key
      in: path
      required: true
      description: The rest of the path, including slashes. Percent-encode other characters, and any bytes, as in %FF%00. Clients remove the segments . and .. from a path, so send
        such keys in Base64.
      schema: {type: string}
    file:
      name: file
      in: path
      required: true
      description: The rest of the path.
      schema: {type: string}
    isolation:
      name: isolation
      in: query
      description: committed excludes the records of transactions that are open or were aborted.
      schema: {type: string, enum: [committed, uncommitted], default: committed}
    decode:
      name: decode
      in: query
      description: With schema, keys and values that carry a schema id are decoded to JSON.
      schema: {type: string, enum: [none, schema], default: none}
    schemaVersion:
      name: schemaVersion
      in: query
      description: Values are decoded, filtered and selected as this version of the Avro subject TOPIC-value. With it, decode is schema by default.
      schema: {type: string, pattern: '^(latest|[1-9][0-9]*)$'}
    where:
      name: where
      in: query
      description: A condition that records must meet, such as value.delay > 15.
      schema: {type: string}
    select:
      name: select
      in: query
      description: The fields of values to keep, separated by commas.
      schema: {type: string}
    timeoutMs:
      name: timeoutMs
      in: query
      description: How long to wait for a leader, its replicas or its index. 0 stands for request.timeout.ms.
      schema: {type: integer, minimum: 0, maximum: 600000, default: 0}
  responses:
    Failure:
      description: An error.
      content:
        application/json: {schema: {$ref: '#/components/schemas/Failure'}}
  schemas:
    Aborted:
      type: object
      required: [aborted]
      properties: {aborted: {type: boolean}}
    Acknowledgement:
      type: object
      required: [topic, partition, first, deliveryCount]
      properties:
        topic: {type: string}
        topicId:
          type: [string, 'null']
          description: The topic id as delivered. Defaults to the topic that currently has the name.
        partition: {type: integer}
        first: {$ref: '#/components/schemas/GivenLong'}
        last: {$ref: '#/components/schemas/GivenLong', description: Inclusive. Defaults to first.}
        deliveryCount: {type: integer}
        type: {type: string, enum: [accept, release, reject, renew, return], default: accept}
        delayMs:
          $ref: '#/components/schemas/GivenLong'
          description: For release, the time before the next delivery. By default share.retry.backoff.ms. Also for return, which uses no attempt, and by default has no delay.
    BlockingTransaction:
      type: object
      description: The transaction that blocks read_committed consumers. -1 means unknown.
      required: [transactionalId, producerId, ageMs, coordinator]
      properties:
        transactionalId: {type: string, description: Empty if no coordinator knows it.}
        producerId: {$ref: '#/components/schemas/Long'}
        ageMs: {$ref: '#/components/schemas/Long'}
        coordinator: {type: integer, description: The coordinator's node id.}
    Broker:
      type: object
      description: A node. Its start time, disk usage and rates are omitted if it did not respond.
      required: [nodeId, incarnation, fenced, draining, rack, endpoints, leads, replicas, outOfSync]
      properties:
        nodeId: {type: integer}
        incarnation: {$ref: '#/components/schemas/Long'}
        fenced: {type: boolean}
        draining: {type: boolean}
        rack: {type: string}
        endpoints: {type: object, additionalProperties: {type: string}}
        leads: {type: integer, description: The number of partitions that it leads.}
        replicas: {type: integer}
        outOfSync: {type: integer}
        clients: {type: integer, description: 'Its clients over TCP, WebSocket and server-sent events.'}
        followingClients: {type: integer, description: Those of them that have reached another node by themselves.}
        startedMs: {$ref: '#/components/schemas/Long'}
        diskBytes: {$ref: '#/components/schemas/Long'}
        usedBytes: {$ref: '#/components/schemas/Long'}
        recordsBytes: {$ref: '#/components/schemas/Long'}
        cpu: {type: number, description: 'CPU usage, where 1 means all processors.'}
        recordsInPerSecond: {type: number}
        bytesInPerSecond: {type: number}
        recordsOutPerSecond: {type: number}
        bytesOutPerSecond: {type: number}
        remote: {$ref: '#/components/schemas/StoreFigures'}
        memory:
          type: object
          description: The estimated use of its memory budgets.
          properties:
            heapBytes: {$ref: '#/components/schemas/Long'}
            budgets:
              type: array
              items:
                type: object
                properties:
                  name: {type: string}
                  kind: {type: string}
                  usedBytes: {$ref: '#/components/schemas/Long'}
                  limitBytes: {$ref: '#/components/schemas/Long'}
    BrokerChange:
      type: object
      required: [settings]
      properties:
        settings: {$ref: '#/components/schemas/SettingChanges'}
        validateOnly: {type: boolean, default: false}
    BrokerChanged:
      type: object
      required: [changed]
      properties:
        changed: {type: integer}
        deletesBytes: {$ref: '#/components/schemas/Long'}
        deletes:
          type: array
          items: {$ref: '#/components/schemas/TopicPreview'}
          description: With validateOnly, what the change would delete.
    BrokerSetting:
      type: object
      required: [name, scope, accepts, text, default, clusterValue, values]
      properties:
        name: {type: string}
        scope: {type: string, enum: [restart, cluster, node]}
        accepts: {type: string}
        text: {type: string}
        default: {type: string}
        clusterValue: {type: string}
        values: {type: array, items: {$ref: '#/components/schemas/SettingValue'}}
    BrokerSettings:
      type: object
      required: [settings, missing]
      properties:
        settings: {type: array, items: {$ref: '#/components/schemas/BrokerSetting'}}
        missing: {type: array, items: {type: integer}, description: The nodes that did not respond.}
    CommitPosition:
      type: object
      required: [topic, partition, offset]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {$ref: '#/components/schemas/GivenLong', description: The next offset to read.}
        leaderEpoch: {type: integer, default: -1}
        metadata: {type: string}
    Error:
      type: object
      required: [code, name, message, retriable]
      properties:
        code: {type: integer}
        name: {type: string, description: 'The code and the name are stable, and are those of the stream protocol.'}
        message: {type: string}
        retriable: {type: boolean}
        partition: {type: integer}
        actualOffset:
          $ref: '#/components/schemas/Long'
          description: With APPEND_CONDITION_FAILED, the offset that was found in the partition.
    Event:
      type: object
      required: [timeMs, what, text]
      properties: {timeMs: {$ref: '#/components/schemas/Long'}, what: {type: string}, text: {type: string}}
    Failure:
      type: object
      required: [error]
      properties: {error: {$ref: '#/components/schemas/Error'}}
    Gap:
      type: object
      description: Records that cannot be read, and were skipped.
      required: [fromOffset, toOffset, cause]
      properties:
        fromOffset: {$ref: '#/components/schemas/Long'}
        toOffset: {$ref: '#/components/schemas/Long', description: 'Exclusive, so 12 and 15 mean that 12 to 14 are missing.'}
        cause: {type: string, enum: [damaged]}
    HistoryGap:
      type: object
      description: Offsets that could not be searched for the key.
      required: [partition, fromOffset, toOffset, cause]
      properties:
        partition: {type: integer}
        fromOffset: {$ref: '#/components/schemas/Long'}
        toOffset: {$ref: '#/components/schemas/Long', description: Exclusive.}
        cause: {type: string, enum: [retention, damaged, truncation]}
    GivenLong:
      type: [string, integer]
      pattern: ^-?[0-9]+$
      description: A 64-bit number in a request, as a string or as a number.
    Group:
      type: object
      description: The totals are null while a partition is not responding. For a queue, these are the queue's statistics.
      required: [name, type, state, epoch, assignor, rebalanceCause, lag, behindMs, members, partitions]
      properties:
        name: {type: string}
        type: {type: string}
        state: {type: string}
        epoch: {type: integer}
        assignor: {type: string}
        rebalanceCause: {type: string, description: The cause of the last rebalance.}
        lag: {$ref: '#/components/schemas/LongOrNull'}
        behindMs: {$ref: '#/components/schemas/LongOrNull'}
        behindTransaction:
          $ref: '#/components/schemas/Long'
          description: The records blocked by an open transaction, which are not in the lag.
        incomplete: {type: boolean, description: 'Present if it reads topics that the client may not describe. The totals leave those out, and are unknown in place of 0.'}
        withoutPosition:
          $ref: '#/components/schemas/Long'
          description: The records in partitions without a committed offset, which are not in the lag. Left out if there are none.
        waiting: {$ref: '#/components/schemas/LongOrNull'}
        withheld: {$ref: '#/components/schemas/LongOrNull'}
        locked: {$ref: '#/components/schemas/LongOrNull'}
        delayed: {$ref: '#/components/schemas/LongOrNull'}
        moving: {$ref: '#/components/schemas/LongOrNull'}
        dead: {$ref: '#/components/schemas/LongOrNull', description: 'All that have become dead letters since the queue began or was reset.'}
        deadLetters: {$ref: '#/components/schemas/LongOrNull', description: The dead letters that can be redelivered now.}
        goneDeadLetters: {$ref: '#/components/schemas/LongOrNull', description: Those that the topic has deleted or the queue has forgotten.}
        members: {type: array, items: {$ref: '#/components/schemas/Member'}}
        partitions:
          type: array
          items: {anyOf: [{$ref: '#/components/schemas/GroupPartition'}, {$ref: '#/components/schemas/QueuePartition'}]}
    GroupPartition:
      type: object
      required: [topic, partition, position, startOffset, endOffset, lag, behindMs, memberId]
      properties:
        topic: {type: string}
        partition: {type: integer}
        position: {$ref: '#/components/schemas/LongOrNull', description: The committed offset.}
        startOffset: {$ref: '#/components/schemas/LongOrNull'}
        endOffset: {$ref: '#/components/schemas/LongOrNull'}
        lag: {$ref: '#/components/schemas/LongOrNull', description: The consumer lag in records.}
        behindMs: {$ref: '#/components/schemas/LongOrNull', description: The age of the oldest unconsumed record.}
        memberId: {type: [string, 'null']}
        behindTransaction:
          $ref: '#/components/schemas/Long'
          description: The records blocked by an open transaction, which are not in the lag.
    Header:
      type: object
      required: [name]
      properties:
        name: {type: string}
        value: {type: [string, 'null']}
        valueBase64: {type: string}
        valueJson: {}
        valueBytes: {type: integer, description: 'In a search, the length of a value that was truncated.'}
    Health:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [live, ready, caught-up, catching-up, full, isolated, starting, stopping]}
        leaseLapsedMs: {$ref: '#/components/schemas/Long', description: Only on a node without a lease.}
    Link:
      type: object
      description: A link to another cluster. -1 stands for unknown.
      required: [name, state, source, lag, behindMs, cause, settings, overrides, syncedMs, groups, notes, waitsFor, stillWritten, mirrors]
      properties:
        name: {type: string}
        state: {type: string}
        source: {type: string}
        lag: {type: integer, format: int64}
        behindMs: {type: integer, format: int64}
        cause: {type: string}
        settings: {type: object, additionalProperties: {type: string}}
        overrides: {type: object, additionalProperties: {type: string}}
        syncedMs: {type: integer, format: int64}
        groups: {type: integer}
        notes: {type: object, additionalProperties: {type: string}}
        waitsFor: {type: string}
        stillWritten: {type: array, items: {type: string}}
        mirrors: {type: array, items: {$ref: '#/components/schemas/Mirror'}}
    LinkChange:
      type: object
      properties:
        settings: {$ref: '#/components/schemas/SettingChanges'}
        overrides: {$ref: '#/components/schemas/SettingChanges'}
    LinkPromotion:
      type: object
      properties:
        topics: {type: array, items: {type: string}, description: Only these mirrors. By default the whole link.}
        accept: {type: array, items: {type: string}, description: 'Accepted differences, such as group:billing.'}
        timeoutMs: {type: integer, format: int64, description: The time after which the server cancels the promotion. By default there is no limit.}
    NewLinkComparison:
      type: object
      properties:
        topics: {type: array, items: {type: string}, description: Only these mirrors. By default the whole link.}
        accept: {type: array, items: {type: string}, description: 'Accepted differences, such as group:billing.'}
        records: {type: boolean, description: Whether the records are compared too.}
    LinkComparison:
      type: object
      required: [id, done, comparedOffsets, totalOffsets, counts, findings, caveats]
      properties:
        id: {type: string}
        done: {type: boolean, description: 'While this is false, poll again within two minutes.'}
        comparedOffsets: {type: integer, format: int64}
        totalOffsets: {type: integer, format: int64}
        counts:
          type: array
          items:
            type: object
            required: [kind, verdict, count]
            properties:
              kind: {type: string, enum: [topic, partition, group, queue, schema]}
              verdict: {type: string, enum: [different, behind, missed, accepted, left out, same]}
              count: {type: integer}
        findings:
          type: array
          description: The 10000 most severe findings.
          items:
            type: object
            required: [kind, verdict, name, detail, acceptAs]
            properties:
              kind: {type: string, enum: [topic, partition, group, queue, schema]}
              verdict: {type: string, enum: [different, behind, missed, accepted, left out, same]}
              name: {type: string}
              detail: {type: string}
              acceptAs: {type: string, description: The name by which it can be accepted. Empty if there is none.}
        caveats: {type: array, items: {type: string}}
    LinkSwitch:
      type: object
      properties:
        topics: {type: array, items: {type: string}, description: Only these mirrors. By default the whole link.}
    ListedGroup:
      type: object
      description: A group that was not examined has no statistics, and its coordinator's node is in missing.
      required: [name, type, state]
      properties:
        name: {type: string}
        type: {type: string}
        state: {type: string}
        memberCount: {type: integer}
        topics: {type: array, items: {type: string}}
        incomplete: {type: boolean, description: 'Present if it reads topics that the client may not describe. The totals leave those out, and are unknown in place of 0.'}
        lag: {$ref: '#/components/schemas/Long'}
        behindMs: {$ref: '#/components/schemas/LongOrNull'}
        behindTransaction:
          $ref: '#/components/schemas/Long'
          description: The records blocked by an open transaction, which are not in the lag.
    Long:
      type: string
      pattern: ^-?[0-9]+$
      description: A 64-bit number. It is a string, because JavaScript's numbers hold only 53 bits.
    LongOrNull:
      type: [string, 'null']
      pattern: ^-?[0-9]+$
      description: A 64-bit number, or null if it is not known.
    Loss:
      type: object
      required: [partition, accepted, served, text]
      properties:
        partition: {type: integer}
        accepted: {type: boolean}
        served: {type: boolean}
        text: {type: string}
    Mark:
      type: object
      required: [time, text]
      properties: {time: {type: integer}, text: {type: string}}
    Member:
      type: object
      required: [memberId, instanceId, clientId, clientHost, partitionCount]
      properties:
        memberId: {type: string}
        instanceId: {type: [string, 'null']}
        clientId: {type: string}
        clientHost: {type: string}
        partitionCount: {type: integer}
    Mirror:
      type: object
      required: [topic, source, state, lag, behindMs, cause, endedMs, gaps, partitions]
      properties:
        topic: {type: string}
        source: {type: string}
        state: {type: string}
        lag: {type: integer, format: int64}
        behindMs: {type: integer, format: int64}
        cause: {type: string}
        endedMs: {type: integer, format: int64}
        gaps: {type: array, items: {$ref: '#/components/schemas/MirrorGap'}}
        partitions: {type: array, items: {$ref: '#/components/schemas/MirrorPartition'}}
    MirrorGap:
      type: object
      required: [partition, fromOffset, endOffset, foundMs]
      properties:
        partition: {type: integer}
        fromOffset: {$ref: '#/components/schemas/Long'}
        endOffset: {$ref: '#/components/schemas/Long'}
        foundMs: {type: integer, format: int64}
    MirrorOrigin:
      type: object
      description: The origin of a read-only mirror.
      required: [link, state, sourceTopic, source]
      properties:
        link: {type: string}
        state: {type: string}
        sourceTopic: {type: string}
        source: {type: string}
    MirrorPartition:
      type: object
      required: [endOffset, sourceEndOffset, heardMs, behindMs, cause, reason]
      properties:
        endOffset: {$ref: '#/components/schemas/Long'}
        sourceEndOffset: {$ref: '#/components/schemas/Long'}
        heardMs: {type: integer, format: int64}
        behindMs: {type: integer, format: int64}
        cause: {type: string}
        reason: {type: string}
    Move:
      type: object
      required: [topic, partition, adding, removing, state, bytesLeft, bytesPerSecond, waitsFor]
      properties:
        topic: {type: string}
        partition: {type: integer}
        adding: {type: array, items: {type: integer}}
        removing: {type: array, items: {type: integer}}
        state: {type: string}
        bytesLeft: {$ref: '#/components/schemas/Long', description: '-1 if unknown. Each node reports up to 5,000 replicas.'}
        bytesPerSecond: {type: number}
        waitsFor: {type: string}
    MovedPosition:
      type: object
      required: [partition, from, to]
      properties:
        partition: {type: integer}
        from: {$ref: '#/components/schemas/LongOrNull'}
        to: {$ref: '#/components/schemas/Long'}
        topicId: {type: string}
        finished: {$ref: '#/components/schemas/Long', description: 'The records that are read again, or the finished jobs that run again.'}
        unfinished: {$ref: '#/components/schemas/Long', description: The records or jobs that are skipped.}
        exact: {type: boolean, description: 'False if those two are upper bounds, or a queue did not respond.'}
    Named:
      type: object
      required: [name]
      properties: {name: {type: string}}
    NewRecord:
      type: object
      description: A record to write, with at most one form of its key and of its value that is not null. With a key, it needs a value. A null value deletes the key.
      properties:
        key: {type: [string, 'null'], description: The key as text.}
        keyBase64: {type: string, description: The key as bytes.}
        keyJson: {description: 'The key as any JSON, which is stored byte for byte.'}
        value: {type: [string, 'null'], description: The value as text.}
        valueBase64: {type: string, description: The value as bytes.}
        valueJson: {description: 'The value as any JSON, which is stored byte for byte.'}
        headers: {type: array, items: {$ref: '#/components/schemas/Header'}}
        timestampMs: {$ref: '#/components/schemas/GivenLong', description: Defaults to the time at which the broker receives the record.}
        partition:
          type: [integer, 'null']
          description: Defaults to the key's partition. Requests without keys are distributed round-robin.
    NodeRemoval:
      type: object
      required: [nodeId, replicas, voters, reducedTopics, warnings]
      properties:
        nodeId: {type: integer}
        draining: {type: boolean}
        forgotten: {type: boolean}
        replicas: {type: integer}
        voters: {type: integer, description: The number of voters that remain.}
        reducedTopics: {type: array, items: {type: string}, description: 'Up to 1,000 topics that lose a replica.'}
        warnings: {type: array, items: {type: string}, description: The same effects in human-readable form.}
    OpenTransaction:
      type: object
      required: [transactionalId, startMs, timeoutMs, partitions]
      properties:
        transactionalId: {type: string}
        startMs: {$ref: '#/components/schemas/Long'}
        timeoutMs: {type: integer}
        partitions: {type: array, items: {$ref: '#/components/schemas/TopicPartition'}}
    Partition:
      type: object
      required: [partition, leader, leaderEpoch, replicas, inSyncReplicas, eligibleLeaderReplicas]
      properties:
        partition: {type: integer}
        leader: {type: [integer, 'null']}
        leaderEpoch: {type: integer}
        replicas: {type: array, items: {type: integer}}
        inSyncReplicas: {type: array, items: {type: integer}}
        eligibleLeaderReplicas: {type: array, items: {type: integer}}
        parent: {type: integer, description: 'If a split has created the partition, the one with the earlier records of its keys.'}
        boundary: {$ref: '#/components/schemas/Long', description: The offset in the parent before which those records lie.}
        startOffset: {$ref: '#/components/schemas/Long'}
        endOffset: {$ref: '#/components/schemas/Long', description: The high watermark.}
        lastStableOffset: {$ref: '#/components/schemas/Long', description: The end offset for read_committed consumers.}
        sizeBytes: {$ref: '#/components/schemas/Long'}
        bytesInPerSecond: {type: number, description: Written in the last seconds.}
        bytesOutPerSecond: {type: number, description: Read in the last seconds.}
        blockingTransaction: {$ref: '#/components/schemas/BlockingTransaction'}
        error: {$ref: '#/components/schemas/PartitionError'}
    PartitionError:
      type: object
      description: Replaces the offsets if the partition does not respond.
      required: [code, name, message]
      properties: {code: {type: integer}, name: {type: string}, message: {type: string}}
    PartitionStart:
      type: object
      required: [partition, startOffset]
      properties: {partition: {type: integer}, startOffset: {$ref: '#/components/schemas/Long'}}
    PeekedRecord:
      type: object
      required: [topic, partition, offset, state, deliveryCount, dueMs]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {$ref: '#/components/schemas/Long'}
        state: {type: string, enum: [waiting, locked, delayed, moving, scheduled, withheld, dead]}
        deliveryCount: {type: integer}
        dueMs: {$ref: '#/components/schemas/LongOrNull'}
        reason: {type: string, description: "The worker's text for a dead letter, while the partition's leader remembers it. Requires READ on the topic."}
    Preview:
      type: object
      description: What a change would delete.
      required: [deletesBytes, deletes]
      properties:
        deletesBytes: {$ref: '#/components/schemas/Long', description: 'Local and stored bytes, or -1 if their sum is unknown.'}
        deletes: {type: array, items: {$ref: '#/components/schemas/TopicPreview'}}
        warnings: {type: array, items: {type: string}, description: 'The reasons why the deletion could not be undone, if any.'}
    Problem:
      type: object
      required: [id, level, sinceMs, subject, text, cause, evidence, todo, command]
      properties:
        id: {type: string}
        level:
          type: string
          enum: [warn, note, none]
          description: A note may be expected behavior. Only /v1/why returns none, when it finds no problem.
        sinceMs: {$ref: '#/components/schemas/Long'}
        subject: {type: string}
        text: {type: string}
        cause: {type: string}
        evidence:
          type: array
          items: {type: array, items: {type: string}}
          description: Pairs of a name and a value.
        todo: {type: string}
        rejectsClients: {type: boolean, description: Whether requests of clients fail while the problem lasts. Only in /v1/problems.}
        command: {type: string}
        manual: {type: string, description: 'The path of the section of the manual on this port, such as /docs/operate/recovery.html#a-full-disk. Absent if the level is none.'}
        record:
          $ref: '#/components/schemas/RecordOffset'
          description: The first uncommitted record, if a group is stuck at one offset.
    QueuePartition:
      type: object
      required: [topic, partition, position, endOffset, lag, waiting, withheld, locked, delayed, moving, dead, behindMs, nextDueMs, obstacles]
      properties:
        topic: {type: string}
        partition: {type: integer}
        error: {type: string, description: Why the partition is not responding. Its statistics and the totals are then null.}
        position: {$ref: '#/components/schemas/LongOrNull', description: The first unfinished offset.}
        endOffset: {$ref: '#/components/schemas/LongOrNull'}
        lag: {$ref: '#/components/schemas/LongOrNull'}
        waiting: {$ref: '#/components/schemas/LongOrNull'}
        withheld: {$ref: '#/components/schemas/LongOrNull'}
        locked: {$ref: '#/components/schemas/LongOrNull'}
        delayed: {$ref: '#/components/schemas/LongOrNull'}
        moving: {$ref: '#/components/schemas/LongOrNull'}
        dead: {$ref: '#/components/schemas/LongOrNull', description: 'All that have become dead letters since the queue began or was reset.'}
        deadLetters: {$ref: '#/components/schemas/LongOrNull', description: The dead letters that can be redelivered now.}
        goneDeadLetters: {$ref: '#/components/schemas/LongOrNull', description: Those that the topic has deleted or the queue has forgotten.}
        behindMs:
          $ref: '#/components/schemas/LongOrNull'
          description: The age of the first waiting record, by its batch's timestamp.
        nextDueMs: {$ref: '#/components/schemas/LongOrNull'}
        obstacles: {type: array, items: {type: string}, description: Human-readable reasons why the partition is blocked.}
    QueueResult:
      type: object
      required: [topic, partition]
      properties:
        topic: {type: string}
        partition: {type: integer}
        purged: {$ref: '#/components/schemas/LongOrNull'}
        redelivered: {$ref: '#/components/schemas/LongOrNull'}
        note: {type: string, description: About dead letters that cannot be delivered again.}
        error: {type: string}
    Record:
      type: object
      required: [offset, timestampMs]
      properties:
        topic: {type: string}
        topicId: {type: string}
        partition: {type: integer, description: Omitted when reading a single partition.}
        offset: {$ref: '#/components/schemas/Long'}
        timestampMs: {$ref: '#/components/schemas/Long'}
        key: {type: [string, 'null'], description: The key as text.}
        keyBase64: {type: string, description: The key as bytes.}
        keyJson: {description: The key as its schema decodes it.}
        value: {type: [string, 'null'], description: The value as text.}
        valueBase64: {type: string, description: The value as bytes.}
        valueJson: {description: The value as its schema decodes it.}
        headers: {type: array, items: {$ref: '#/components/schemas/Header'}}
        schemaId: {type: integer}
        storedBytes: {type: integer, description: The length of a decoded value in the log.}
        messageType: {type: string, description: 'The Protobuf message, unless it is the first of its schema.'}
        unknownFields:
          type: object
          additionalProperties: {type: string}
          description: Protobuf fields that the schema lacks, as Base64, by the JSON Pointer of their message.
        schemaError: {type: string, description: Why the value could not be decoded. It is then shown as usual.}
        keyText: {type: string, description: 'The stored text of a key that keyJson shows without its line breaks, tabs or byte-order mark.'}
        keySchemaId: {type: integer}
        keyMessageType: {type: string}
        keyUnknownFields: {type: object, additionalProperties: {type: string}}
        keySchemaError: {type: string}
        erased:
          type: object
          additionalProperties: true
          description: Present in an erasure marker. It has the offset of the one erased record, or the erased key as a record has it. It is empty if the key is not shown.
        keyBytes: {type: integer}
        valueBytes: {type: integer, description: 'In a search, the length of a value that was truncated at 1 KiB.'}
        deliveryCount: {type: integer, description: 'Only from a queue, as are topic and topicId.'}
    RecordOffset:
      type: object
      required: [topic, partition, offset]
      properties: {topic: {type: string}, partition: {type: integer}, offset: {$ref: '#/components/schemas/Long'}}
    RefusedRange:
      type: object
      required: [topic, partition, first, last, deliveryCount, type, code, name, message]
      properties:
        topic: {type: string}
        partition: {type: integer}
        first: {$ref: '#/components/schemas/Long'}
        last: {$ref: '#/components/schemas/Long'}
        deliveryCount: {type: integer}
        type: {type: string}
        code: {type: integer}
        name: {type: string}
        message: {type: string}
    RestoredPartition:
      type: object
      required: [partition, nodeId, startOffset, endOffset]
      properties:
        partition: {type: integer}
        nodeId: {type: integer}
        startOffset: {$ref: '#/components/schemas/Long'}
        endOffset: {$ref: '#/components/schemas/Long'}
    Series:
      type: object
      required: [label, values]
      properties: {label: {type: string}, values: {type: array, items: {type: [number, 'null']}}}
    SetAsideFolder:
      type: object
      required: [node, topic, path]
      properties: {node: {type: integer}, topic: {type: string}, path: {type: string}}
    SettingChanges:
      type: object
      description: Values by the name of their setting. null removes a value, so that the default applies.
      additionalProperties: {type: [string, number, boolean, 'null']}
    SettingValue:
      type: object
      required: [nodes, value, source, origin]
      properties:
        nodes: {type: array, items: {type: integer}}
        value: {type: string}
        source: {type: string, enum: [node, cluster, other-node, start, default]}
        origin: {type: string}
    StoreFigures:
      type: object
      description: Present only with tiered storage. The values match the object store metrics.
      required: [storedBytes, uploadLagBytes, uploadLagMs]
      properties:
        storedBytes: {$ref: '#/components/schemas/Long'}
        uploadLagBytes: {$ref: '#/components/schemas/Long'}
        uploadLagMs: {$ref: '#/components/schemas/Long'}
        diskFullInMs: {$ref: '#/components/schemas/Long'}
        backupMs: {$ref: '#/components/schemas/Long', description: The time of the last backup.}
    Topic:
      type: object
      required: [name, topicId, partitionCount]
      properties:
        name: {type: string}
        topicId: {type: string}
        partitionCount: {type: integer}
        internal: {type: boolean}
        replicationFactor: {type: integer}
        sizeBytes: {$ref: '#/components/schemas/Long', description: The total size of all replicas.}
        recordsInPerSecond: {type: number, description: Averaged over the last few seconds.}
        bytesInPerSecond: {type: number}
        recordCount: {$ref: '#/components/schemas/Long', description: 'The offsets in all partitions, including transaction markers, erasure markers, and aborted, compacted and erased records.'}
        underReplicated: {type: integer}
        retentionMs: {$ref: '#/components/schemas/Long'}
        compact: {type: boolean}
        keyIndex: {type: boolean, description: The setting key.index.enable.}
        splitRefusal: {type: string, description: Why the topic cannot be split. Only in its description.}
        keyHistory: {type: boolean, description: The setting key.history.enable.}
        erasable: {type: boolean, description: The setting erasure.enable.}
        partitions: {type: array, items: {$ref: '#/components/schemas/Partition'}, description: Not in lists.}
        settings:
          type: object
          additionalProperties: {$ref: '#/components/schemas/TopicSetting'}
          description: Not in lists, and only for a client that may describe them.
        mirror: {$ref: '#/components/schemas/MirrorOrigin'}
    TopicAlteration:
      type: object
      properties:
        partitions: {type: integer}
        replicationFactor: {type: integer}
        settings: {$ref: '#/components/schemas/SettingChanges'}
        force: {type: boolean, default: false, description: Adds partitions to a compacted topic too. It then keeps the old value of each key that moves.}
        validateOnly: {type: boolean, default: false}
    TopicChange:
      type: object
      properties:
        partitions: {type: integer}
        replicationFactor: {type: integer}
        settings: {$ref: '#/components/schemas/SettingChanges'}
        validateOnly: {type: boolean, default: false}
    TopicPartition:
      type: object
      required: [topic, partition]
      properties: {topic: {type: string}, partition: {type: integer}}
    TopicPreview:
      type: object
      required: [topic, records, localBytes, storedBytes, compacts, uncountedPartitions]
      properties:
        topic: {type: string}
        records: {$ref: '#/components/schemas/Long'}
        localBytes: {$ref: '#/components/schemas/Long'}
        storedBytes: {$ref: '#/components/schemas/Long'}
        compacts: {type: boolean}
        uncountedPartitions: {type: integer}
        laterRecords: {$ref: '#/components/schemas/Long', description: 'Those of the records that stay until retention deletes the rest of their segments. Left out if there are none, or a leader did not respond.'}
    TopicRecords:
      type: object
      required: [topic, records]
      properties: {topic: {type: string}, records: {type: array, items: {$ref: '#/components/schemas/NewRecord'}}}
    TopicResults:
      type: object
      required: [topic, results]
      properties:
        topic: {type: string}
        results: {type: array, items: {$ref: '#/components/schemas/WrittenRange'}}
    TopicSetting:
      type: object
      required: [value, default]
      properties: {value: {type: string}, default: {type: boolean}}
    TopicSettingInfo:
      type: object
      required: [name, area, kind, default, accepts, text]
      properties:
        name: {type: string}
        area: {type: string}
        kind: {type: string, enum: [ms, bytes, choice, text]}
        choices: {type: array, items: {type: string}}
        default: {type: string, description: The default on this server.}
        accepts: {type: string}
        text: {type: string, description: The setting's description.}
    OutputJob:
      type: object
      description: The delivery that writes an output. It must hold its lock.
      required: [group, topic, partition, offset, deliveryCount]
      properties:
        group: {type: string}
        topic: {type: string}
        partition: {type: integer}
        offset: {$ref: '#/components/schemas/GivenLong'}
        deliveryCount: {type: integer}
    OutputState:
      type: object
      required: [state, epoch, sequence]
      properties:
        state: {type: string, enum: [open, finished, failed, cancelled]}
        epoch: {$ref: '#/components/schemas/Long'}
        sequence: {$ref: '#/components/schemas/Long'}
    ErasureMarker:
      type: object
      required: [partition, offset]
      properties:
        partition: {type: integer}
        offset: {$ref: '#/components/schemas/Long'}
    ErasureObstacle:
      type: object
      required: [node, partition, reason]
      properties:
        node: {type: integer, description: -1 if the partition has no leader.}
        partition: {type: integer, description: -1 for the whole node.}
        reason: {type: string}
    ErasureCopy:
      type: object
      description: A place that may still have the records. Its untilMs is -1 if it does not expire.
      required: [kind, description, untilMs]
      properties:
        kind: {type: string, description: 'One of trash, stray, backup, dead-letters and mirrors.'}
        description: {type: string}
        untilMs: {$ref: '#/components/schemas/Long'}
    Trash:
      type: object
      required: [entries, omitted, setAside, missingNodes]
      properties:
        entries: {type: array, items: {$ref: '#/components/schemas/TrashEntry'}}
        omitted: {type: integer, description: 'The number of further entries. A node names its 1,000 largest.'}
        setAside:
          type: array
          items: {$ref: '#/components/schemas/SetAsideFolder'}
          description: Folders outside the trash, which no purge deletes.
        restored: {type: array, items: {type: string}, description: The deleted topics under whose names a restored topic exists. Left out if there are none.}
        missingNodes: {type: array, items: {type: integer}}
    TrashEntry:
      type: object
      required: [node, topic, topicId, partition, reason, restorable, fromOffset, endOffset, sizeBytes, removedMs, expiresMs, path]
      properties:
        node: {type: integer}
        topic: {type: string}
        topicId: {type: string}
        partition: {type: integer}
        reason: {type: string}
        restorable: {type: boolean}
        fromOffset: {$ref: '#/components/schemas/Long'}
        endOffset: {$ref: '#/components/schemas/Long'}
        sizeBytes: {$ref: '#/components/schemas/Long'}
        removedMs: {$ref: '#/components/schemas/Long'}
        expiresMs: {$ref: '#/components/schemas/Long'}
        path: {type: string}
    UnreadPartition:
      type: object
      required: [partition, message]
      properties: {partition: {type: integer}, message: {type: string}}
    Written:
      type: object
      required: [results]
      properties:
        results: {type: array, items: {$ref: '#/components/schemas/WrittenRange'}}
        idempotencyChecked: {type: boolean, description: Only with Idempotency-Key. False if the topic has message.id.window.ms=0.}
        duplicate: {type: boolean, description: Only if the key was checked. Whether earlier requests had stored all records.}
        rejected: {type: integer, description: Only with onInvalid=skip. The number of dropped events.}
        rejectedReason: {type: string, description: The line and the error of one dropped event.}
    WrittenRange:
      type: object
      required: [partition, baseOffset, count, logAppendTimeMs, indexes]
      properties:
        partition: {type: integer}
        baseOffset: {$ref: '#/components/schemas/Long'}
        count: {type: integer}
        logAppendTimeMs: {$ref: '#/components/schemas/Long', description: -1 unless the topic uses LogAppendTime.}
        indexes:
          type: array
          items: {type: integer}
          description: If there are several results, which of the request's records this one holds.
