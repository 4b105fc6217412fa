# Settings of a Millrace broker. Every setting is listed with its default. To change one, uncomment
# its line and edit the value. Keys may also be nested (http: {port: 8080}).
#
# Precedence, highest first: --set key=value, the environment (MILLRACE_HTTP_PORT for
# http.port), this file (--config FILE), the default. A setting that is marked 'live' can also be
# changed with 'millrace config set' while the broker runs; that value overrides all of these.
#
# A value that begins with ${config.dir} is a path in the directory of this file.

# ---- The node ----

# The id of this node; -1 reuses the id of a lost node with the same cluster.host and cluster.bus.port, or else picks a free one. [int, -1 to 2147483647]
#node.id: -1

# The directory of all data on this node. [string, any text]
#data.dir: "millrace-data"

# Event loops (in a cluster, as many for HTTP); 0 for one per two processors, at most one per 64 MiB of heap and 32 MiB of direct memory. [int, 0 to 1024]
#event.loops: 0

# Number of shards that the partitions are divided into; 0 for one per event loop. [int, 0 to 1024]
#log.shards: 0

# Number of threads for background fsyncs, retention, deletes and other blocking work. [int, 1 to 256]
#background.threads: 4

# Number of threads that open and recover partitions at start. [int, 1 to 256]
#num.recovery.threads.per.data.dir: 2

# Memory for topics, groups, offsets, transactional ids and schemas; more is rejected. 0 for 1/2 of the heap. [long, bytes, 0 or more]
#state.memory.bytes: 0

# Memory for the recent and cached keys of all key indexes, within state.memory.bytes. 0 for 1/4 of the heap. [long, bytes, 0 or more]
#key.index.memory.bytes: 0

# Memory for the message ids of the partitions that this node leads, 64 bytes each; beyond it new ids are throttled. 0 for 1/8 of the heap. [long, bytes, 0 or more]
#message.id.memory.bytes: 0

# Message ids that one ticket subject may send through this node at once, and then in each message.id.window.ms; more are throttled. [int, 1 to 2147483647]
#message.id.max.per.subject: 20000

# Memory for requests that are being received or processed; beyond it sockets pause. 0 for 1/4 of direct memory, at least 32 MiB. [long, bytes, 0 or more]
#request.memory.bytes: 0

# Disk space for requests that disconnected producers have left unread, beyond half of request.memory.bytes. [long, bytes, 1024 or more]
#request.spill.bytes: 4294967296

# Memory for responses waiting to be sent, shared by all connections; 0 for 1/4 of direct memory, at least 32 MiB. [long, bytes, 0 or more]
#response.memory.bytes: 0

# Maximum number of requests queued for one shard; more fail with THROTTLED. [int, 1 to 2147483647]
#shard.queue.messages: 10000

# Maximum size of requests queued for one shard; more fail with THROTTLED. [long, bytes, 1024 or more]
#shard.queue.bytes: 134217728

# Maximum number of fetches waiting for records at one shard; more fail with THROTTLED. [int, 1 to 2147483647]
#shard.waiting.fetches: 100000

# Maximum number of batches of one partition waiting for acknowledgement; more fail with THROTTLED. [int, 1 to 2147483647]
#partition.pending.acks: 10000

# Interval at which request deadlines are checked; a timeout can be late by this much. [int, ms, 1 to 1000]
#bus.tick.ms: 20

# How long a fetch may take to read the available records after its wait time is over. [int, ms, 1 to 60000]
#fetch.grace.ms: 2000

# Default timeout for requests that do not specify one. [int, ms, 100 to 2147483647]
#request.timeout.ms: 30000

# Startup fails after this long without progress. Waiting for other nodes never times out. [int, ms, 1000 to 2147483647]
#start.stall.timeout.ms: 300000

# Grace period for in-flight requests after SIGTERM. [int, ms, 0 to 3600000]
#shutdown.timeout.ms: 10000

# Default number of partitions of a new topic. [int, 1 to 100000; live]
#num.partitions: 1

# Whether a topic is created automatically when a Kafka client requests one that does not exist. [boolean, true or false; live]
#auto.create.topics.enable: true

# Whether topics can be deleted. [boolean, true or false; live]
#delete.topic.enable: true

# Maximum number of partitions of a topic. [int, 1 to 100000; live]
#max.partitions.per.topic: 10000

# Maximum total number of partitions across all topics. [int, 1 to 1000000; live]
#max.partitions: 100000

# Maximum number of metadata changes waiting to be committed; more fail with THROTTLED. [int, 1 to 1000000]
#metadata.pending.max: 1000

# Number of committed metadata records after which a snapshot replaces them. [int, 1 to 10000000]
#metadata.snapshot.records: 2000

# Maximum number of topics with per-topic metrics; the others share one set. [int, 0 to 1000000]
#metrics.max.topics: 1000

# Maximum number of counters, gauges and timers, excluding consumer lag. [int, 1000 to 10000000]
#metrics.max.meters: 50000

# Maximum number of consumer lag series (one per group and topic) on a node; groups with members come first. 0 to disable. [int, 0 to 100000]
#metrics.max.group.lags: 2000

# Interval between updates of the consumer lag metrics. [int, ms, 100 to 300000]
#metrics.group.interval.ms: 15000

# Ignores dynamic settings ('config set') that may differ between nodes, for operators locked out by max.connections. [boolean, true or false]
#stored.settings.ignore: false

# Reads KAFKA_* variables and uses volumes as Kafka's images do; enabled in the container image. [boolean, true or false]
#kafka.variables.enable: false

# How long groups may lag and replicas be out of sync before that is reported as a problem; transactions may be open ten times as long. [int, ms, 0 to 3600000]
#problem.delay.ms: 30000

# ---- The metadata log of a cluster ----

# Interval of the controller's heartbeats to the voters; in whole seconds. [int, ms, 1000 to 60000]
#metadata.raft.heartbeat.interval.ms: 1000

# Time without a heartbeat of the controller after which voters elect a new one; in whole seconds. [int, ms, 1000 to 600000]
#metadata.raft.leader.timeout.ms: 2000

# How long a candidate waits for votes before it starts another election. [int, ms, 100 to 60000]
#metadata.raft.election.timeout.ms: 500

# Number of committed entries of the metadata log after which a snapshot replaces them. [int, 10 to 100000]
#metadata.raft.snapshot.entries: 2000

# How long a new voter may take to catch up before its promotion is abandoned. [int, ms, 1000 to 3600000]
#metadata.raft.learner.timeout.ms: 30000

# Maximum size of messages from other voters waiting to be processed; more are dropped, and sent again. [int, bytes, 1048576 to 1073741824]
#metadata.raft.inbound.bytes: 8388608

# Size above which the controller commits a change of many partitions in parts; a part has at least one partition. [int, bytes, 1 to 524288]
#metadata.raft.batch.bytes: 524288

# How long a voter waits at startup for voters that are down, before it takes part in a controller election. [int, ms, 0 to 2147483647]
#metadata.raft.voter.wait.ms: 5000

# Whether a node with a copied data directory continues without unreachable voters or its object store; data only they have is lost. [boolean, true or false]
#metadata.raft.trust.copy: false

# ---- Listeners and connections ----

# Address that HTTP and WebSocket listen on. [string, any text]
#http.host: "127.0.0.1"

# Port of HTTP and WebSocket; 0 for any free port, -1 to disable. [int, -1 to 65535]
#http.port: 8080

# Whether HTTP and WebSocket require TLS. [boolean, true or false]
#http.tls.enable: false

# Address that the TCP stream protocol listens on. [string, any text]
#tcp.host: "127.0.0.1"

# Port of the TCP stream protocol; 0 for any free port, -1 to disable. [int, -1 to 65535]
#tcp.port: 7070

# Whether the TCP stream protocol requires TLS. [boolean, true or false]
#tcp.tls.enable: false

# Address that the Kafka protocol listens on; a name stands for all its addresses on this machine. [string, any text]
#kafka.host: "localhost"

# Port of the Kafka protocol; 0 for any free port, -1 to disable. [int, -1 to 65535]
#kafka.port: 9092

# Whether the Kafka protocol requires TLS. [boolean, true or false]
#kafka.tls.enable: false

# PEM file with this server's certificate, followed by its chain. [string, any text]
#tls.certificate.file: ""

# PEM file with the certificate's private key (PKCS 8, not encrypted). [string, any text]
#tls.key.file: ""

# PEM file with a second certificate chain, for clients that request one of its names (SNI). [string, any text]
#tls.sni.certificate.file: ""

# PEM file with the private key of tls.sni.certificate.file. [string, any text]
#tls.sni.key.file: ""

# PEM file with the certificate authorities for client certificates. [string, any text]
#tls.client.ca.file: ""

# Mutual TLS (mTLS). requested: a certificate signed by tls.client.ca.file authenticates a client; required: others cannot connect. [choice, one of none, requested, required]
#tls.client.auth: none

# The enabled TLS versions. [list, comma-separated]
#tls.protocols: "TLSv1.3,TLSv1.2"

# Implementation of TLS; auto is BoringSSL where it loads and peers need no certificate, else the JDK's. [choice, one of auto, boringssl, jdk]
#tls.engine: auto

# Allows listening on non-loopback addresses without TLS and client authentication. [boolean, true or false]
#insecure.allow: false

# Accepted Host headers in addition to loopback addresses; name or name:port. [list, comma-separated]
#http.allowed.hosts: ""

# Accepts any Host header without a dot, such as a Compose service name; enabled in the container image. [boolean, true or false]
#http.dotless.hosts.allow: false

# Allowed origins of web pages (CORS) in addition to this host's own, such as https://example.org. [list, comma-separated]
#http.allowed.origins: ""

# Addresses or CIDR ranges of reverse proxies whose X-Forwarded-For and X-Forwarded-Proto are trusted. [list, comma-separated]
#http.trusted.proxies: ""

# Maximum number of open connections. [int, 1 to 2147483647; live]
#max.connections: 20000

# Maximum number of connections per IP address; if not set, Kafka connections count only while authentication is pending. [int, 1 to 2147483647; live]
#max.connections.per.ip: 256

# Per-address overrides of max.connections.per.ip, as address:number (split at the last colon). [list, comma-separated; live]
#max.connections.per.ip.overrides: "127.0.0.1:20000,::1:20000"

# Timeout for the handshake of a new connection; Kafka clients that need no authentication may stay idle. [int, ms, 100 to 3600000]
#handshake.timeout.ms: 10000

# Largest frame accepted before the handshake is complete. [int, bytes, 256 to 16777216]
#handshake.max.bytes: 65536

# Idle timeout: a connection that receives nothing for this long is closed. [long, ms, 1000 or more]
#connections.max.idle.ms: 600000

# Maximum size of a frame or HTTP body; if it is set, also the default of kafka.request.max.bytes. [int, bytes, 1024 to 1073741824]
#socket.request.max.bytes: 8388608

# Maximum size of a request with events, after decompression; if only socket.request.max.bytes is set, that applies. [int, bytes, 1024 to 1073741824]
#http.events.max.bytes: 16777216

# Timeout for receiving the rest of a frame after its length prefix. [int, ms, 100 to 3600000]
#socket.request.receive.timeout.ms: 120000

# Maximum size of in-flight requests per connection; at the limit, the broker stops reading from it. [long, bytes, 1024 or more]
#connection.inflight.bytes: 16777216

# Maximum size of unsent responses per connection. At the limit, record delivery pauses; at twice the limit, reading requests does. [long, bytes, 1024 or more]
#connection.outstanding.bytes: 4194304

# Heap for connections and their subscriptions; newcomers beyond it get THROTTLED. 0 for the free part of 2/3 of the heap. [long, bytes, 0 or more]
#socket.memory.bytes: 0

# Maximum number of connections waiting to be accepted; Linux caps it at net.core.somaxconn. [int, 1 to 65535]
#socket.listen.backlog.size: 16384

# SO_SNDBUF of accepted sockets; -1 for the system's default. [int, bytes, -1 to 1073741824]
#socket.send.buffer.bytes: -1

# SO_RCVBUF of accepted sockets; -1 for the system's default. [int, bytes, -1 to 1073741824]
#socket.receive.buffer.bytes: -1

# Maximum size of all headers of an HTTP request. [int, bytes, 1024 to 1048576]
#http.max.header.bytes: 16384

# Maximum length of the first line of an HTTP request. [int, bytes, 512 to 1048576]
#http.max.line.bytes: 8192

# URL template for trace links in the console, such as https://traces.example.org/trace/{traceId}; empty for no links. [string, any text]
#console.trace.url: ""

# ---- Access control ----

# open: no access control. report: logs what ACLs would deny. enforce: requires authentication and ACLs; see admin.properties in data.dir. [choice, one of open, report, enforce]
#security.mode: open

# Resets the password of the user admin at startup, for operators who are locked out. [boolean, true or false]
#security.admin.reset: false

# File with the admin password, applied at startup; if empty, a random password is generated once. [string, any text]
#security.admin.password.file: ""

# always: the admin password file is applied at every startup. changed: only after an edit, or if admin is missing. [choice, one of always, changed]
#security.admin.password.apply: changed

# Users with all permissions, in addition to the admins: User:alice;Group:ops. [string, any text]
#super.users: ""

# Whether all users may access topics, groups and transactional ids that have no ACLs. [boolean, true or false]
#allow.everyone.if.no.acl.found: false

# Rules that map the distinguished name of a client certificate to a user name. [string, any text]
#ssl.principal.mapping.rules: "DEFAULT"

# URL of the OAuth token issuer's signing keys (JWKS): https, http or file. [string, any text]
#sasl.oauthbearer.jwks.endpoint.url: ""

# Refresh interval of the JWKS; it is also refreshed when a token has an unknown key. [long, ms, 10000 or more]
#sasl.oauthbearer.jwks.endpoint.refresh.ms: 3600000

# PEM file with the trusted certificate authorities for the JWKS URL; empty for the JDK's. [string, any text]
#sasl.oauthbearer.jwks.endpoint.ca.file: ""

# File with a bearer token for the JWKS URL; it is read for each request. [string, any text]
#sasl.oauthbearer.jwks.endpoint.token.file: ""

# Only tokens of this issuer are accepted (claim iss). [string, any text]
#sasl.oauthbearer.expected.issuer: ""

# Only tokens for one of these audiences are accepted (claim aud). [list, comma-separated]
#sasl.oauthbearer.expected.audience: ""

# Only tokens signed by one of these algorithms are accepted. [list, comma-separated]
#sasl.oauthbearer.expected.algorithms: "RS256,PS256,ES256"

# Token claim that contains the user name. [string, any text]
#sasl.oauthbearer.sub.claim.name: "sub"

# Token claim that contains the audience; client_id in Cognito's access tokens. [string, any text]
#sasl.oauthbearer.aud.claim.name: "aud"

# Prefix for user names from tokens, such as sso:, to distinguish them from other users. [string, any text]
#sasl.oauthbearer.user.prefix: ""

# Token claims that contain groups or roles, such as realm_access.roles. [list, comma-separated]
#sasl.oauthbearer.groups.claim.names: ""

# Delimiter between groups in a claim that is a string instead of a list. [choice, one of none, comma, space]
#sasl.oauthbearer.groups.claim.separator: none

# Whether a token is rejected if one of the group claims is missing. [boolean, true or false]
#sasl.oauthbearer.groups.claim.required: false

# Prefix for groups from tokens, to distinguish them from those of other issuers. [string, any text]
#sasl.oauthbearer.groups.prefix: ""

# Maximum number of groups in a token; one with more is rejected. [int, 1 to 2000]
#sasl.oauthbearer.groups.max: 200

# YAML file with additional issuers, each with a name and its sasl.oauthbearer settings. [string, any text]
#sasl.oauthbearer.issuers.file: ""

# Allowed clock skew between the token issuer and this node. [int, 0 to 3600]
#sasl.oauthbearer.clock.skew.seconds: 30

# Logs authentication, denied requests, changes, and read and write access to audit/audit.log in data.dir. [boolean, true or false]
#audit.enable: false

# With audit.enable, writes the audit log to standard output in place of files. [boolean, true or false]
#audit.stdout: false

# Size at which the audit log rolls to a new file. [long, bytes, 1024 or more]
#audit.file.bytes: 10485760

# Maximum number of files of the audit log; the oldest is deleted. [int, 1 to 10000]
#audit.files.max: 10

# Maximum number of events queued for the audit log; further events are dropped and counted. [int, 1 to 10000000]
#audit.queue.events: 10000

# ---- The cluster ----

# Display name of the cluster in the console. Use the same value on all nodes. [string, any text]
#cluster.name: ""

# Discovery addresses (host:port) of some or all nodes, which may include this one; empty for a single-node cluster. [list, comma-separated]
#cluster.seeds: ""

# Whether this node creates a new cluster, without waiting for seeds that are down, if its data directory is empty. [boolean, true or false]
#cluster.bootstrap: false

# How long an empty node waits to be discovered by a running cluster before it creates one, if no other seed knows of a cluster. [int, ms, 0 to 3600000]
#cluster.found.wait.ms: 15000

# Address at which other nodes reach this one; both cluster ports listen only there. [string, any text]
#cluster.host: "127.0.0.1"

# Port for discovery by other nodes; 0 for any free port. [int, 0 to 65535]
#cluster.port: 7800

# Port for messages from other nodes; 0 for any free port. [int, 0 to 65535]
#cluster.bus.port: 7801

# Confirms that only this cluster's nodes can reach cluster.host. Required beyond loopback: discovery has no TLS and no authentication. [boolean, true or false]
#cluster.private.network: false

# PEM file with this node's certificate; its common name is node.id. With key and ca it enables mutual TLS (mTLS) between nodes. [string, any text]
#cluster.tls.certificate: ""

# PEM file with the private key of cluster.tls.certificate. [string, any text]
#cluster.tls.key: ""

# PEM file with the certificate authority that signs the certificates of this cluster's nodes, and no others. [string, any text]
#cluster.tls.ca: ""

# Maximum size of the send queue to each other node; further messages are rejected and retried. [long, bytes, 65536 or more]
#bus.peer.inflight.bytes: 1048576

# Maximum size of a message from another node; a larger one closes the connection. [int, bytes, 1048576 to 2147483647]
#cluster.frame.max.bytes: 134217728

# ---- The Kafka protocol ----

# Comma-separated Kafka listeners, as NAME://host:port; replaces kafka.host, kafka.port and kafka.tls.enable. [string, any text]
#listeners: ""

# Security protocol of each listener, as comma-separated NAME:PROTOCOL: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. [string, any text]
#listener.security.protocol.map: ""

# Address that each listener advertises to Kafka clients, as NAME://host:port; empty for the address that the client used. [string, any text]
#advertised.listeners: ""

# The replica that Kafka consumers read from (KIP-392): empty for the leader, org.apache.kafka.common.replica.RackAwareReplicaSelector. [string, any text]
#replica.selector.class: ""

# Maximum size of records in one response to a Kafka consumer; a single batch may be larger. [int, bytes, 1024 to 2147483647]
#fetch.max.bytes: 57671680

# Maximum number of fetch sessions of Kafka consumers (KIP-227); more are served without a session. [int, 0 to 2147483647]
#max.incremental.fetch.session.cache.slots: 1000

# Maximum number of partitions in all fetch sessions; beyond it no new sessions are created. [int, 0 to 2147483647]
#max.incremental.fetch.session.cache.partitions: 1000000

# Maximum number of in-flight Kafka requests per connection; at the limit, the broker stops reading from it. [int, 1 to 100000]
#connection.inflight.requests: 100

# Time within which Kafka clients must re-authenticate on an open connection, or be disconnected (KIP-368); 0 to disable. [long, ms, 0 or more]
#connections.max.reauth.ms: 0

# Maximum size of a Kafka request; auto: socket.request.max.bytes if that is set, else up to 100 MiB, as request.memory.bytes allows. [int, bytes, auto, or 1 to 1073741824]
#kafka.request.max.bytes: auto

# Maximum number of fields of one Kafka request, in all its arrays. [int, 1000 to 2147483647]
#kafka.request.max.fields: 1000000

# ---- Brokers and controller ----

# The rack of this broker, for rack awareness: a partition's replicas are placed in different racks; empty for none. [string, any text]
#broker.rack: ""

# A broker without a heartbeat for this long is fenced: other brokers take over its partitions. [int, ms, 500 to 600000]
#broker.session.timeout.ms: 3000

# Interval of a broker's heartbeats to the controller. [int, ms, 50 to 60000]
#broker.heartbeat.interval.ms: 500

# Default replication factor of new topics; auto: 3, or one replica per broker while there are fewer, and more as brokers join. [int, auto, or 1 to 32767; live]
#default.replication.factor: auto

# Whether the preferred replica becomes leader again once it is in sync. [boolean, true or false; live]
#auto.leader.rebalance.enable: true

# Time since a broker last joined or left before preferred leaders are elected, which lets a restarted broker warm up. [int, ms, 0 to 3600000]
#auto.leader.rebalance.delay.ms: 10000

# Whether partitions are automatically reassigned to brokers that have fewer, such as new ones. [boolean, true or false; live]
#cluster.balance.enable: true

# Whether nodes with more than their share of Java and JavaScript clients ask some to move. [boolean, true or false; live]
#cluster.balance.clients.enable: true

# Interval at which the controller looks for replicas to add or move and leaders to restore. [int, ms, 100 to 3600000]
#cluster.balance.interval.ms: 1000

# Maximum number of partitions that the controller reassigns concurrently. [int, 1 to 100000; live]
#cluster.balance.moves.max: 20

# Whether a broker transfers partition leadership before it shuts down. [boolean, true or false]
#controlled.shutdown.enable: true

# Highest metadata version that this node accepts. Pin it to allow a rollback during a rolling upgrade; auto: the newest. [int, auto, or 1 to 32767]
#metadata.version.max: auto

# Maximum number of users. [int, 1 to 100000; live]
#users.max: 10000

# Maximum number of ACLs. [int, 0 to 100000; live]
#acls.max: 10000

# Maximum number of quota entities: users, client ids, pairs of them and IP addresses. [int, 0 to 100000; live]
#quotas.max: 10000

# ---- The log ----

# Where shards append: on event loops, on workers, or (auto) on workers only while a disk stalls. [choice, one of auto, event-loop, worker]
#log.threading: auto

# Latency at which a write counts as slow. Slow writes under 1 s apart that total four times this move the shard to a worker. [int, ms, 1 to 60000]
#log.threading.stall.ms: 50

# Time without a stall after which the shard moves back to its event loop (log.threading=auto). [int, ms, 1 to 86400000]
#log.threading.quiet.ms: 60000

# Cache of the newest records of all partitions, which are sent without a disk read and check; -1 for a quarter of the memory. [long, bytes, -1 or more]
#log.hot.bytes: -1

# Heap per processor (at most 8) for the newest small batches, which readers and the write-ahead log get without a file read; 0 for none. [int, bytes, 0 to 67108864]
#log.tail.bytes: 1048576

# Number of threads that read and check records outside the cache. [int, 1 to 256]
#log.read.threads: 4

# Maximum number of disk reads waiting for a thread; more fail with THROTTLED. [int, 1 to 2147483647]
#log.read.queue.max: 10000

# Maximum size of one step of reading and checking records from disk. [int, bytes, 65536 to 67108864]
#log.read.step.bytes: 1048576

# Rate at which old segments are checked for corruption in the background, at most once a day; 0 to disable. [long, bytes/s, 0 or more; live]
#log.scrub.bytes.per.second: 4194304

# Interval at which segments are checked for retention. Compaction of an idle topic waits for this check too. [long, ms, 1 or more; live]
#log.retention.check.interval.ms: 300000

# Interval at which recovery points and high watermarks are stored; only records below them are compacted. [long, ms, 1 or more]
#log.checkpoint.interval.ms: 5000

# Size of the file 'reserve', whose space lets checkpoints and a start succeed on a full disk; 100 bytes per partition or more. [long, bytes, 0 to 1073741824]
#log.reserve.bytes: 1048576

# Maximum size of the write-ahead log, which lets partitions share an fsync. It grows with the write rate. 0 to disable. [int, bytes, 0 to 1073741824]
#log.write.journal.bytes: 1073741824

# The queue.retention.ms that a topic with the default retention gets once a queue reads it; 0 for none. [long, ms, 0 or more; live]
#queue.auto.retention.ms: 3888000000

# Maximum time that deleted records stay in the node's trash; 0 to disable the trash. [long, ms, 0 or more]
#log.trash.ms: 86400000

# How far logs plus trash may exceed the logs' peak size of the last day; at least a tenth of that peak is allowed. [long, bytes, 0 to 1152921504606846976]
#log.trash.extra.bytes: 268435456

# Share of the volume that the trash leaves free; if unset, capped at 10 GiB or the logs' size, whichever is larger. [int, 0 to 100]
#log.trash.min.free.percent: 20

# Maximum number of trash entries; each deletion from a partition creates one. [int, 1 to 1000000]
#log.trash.entries.max: 10000

# Size of the deletion log; when it is full, its oldest quarter is dropped. [int, bytes, 65536 to 33554432]
#log.journal.bytes: 8388608

# Time without a write after which an idempotent producer's state expires in a partition. [long, ms, 1 or more]
#producer.id.expiration.ms: 86400000

# Accepted for compatibility with Kafka, without effect: expired producers are removed every second. [long, ms, 1 or more]
#producer.id.expiration.check.interval.ms: 600000

# Maximum number of idempotent producers tracked per partition; at the limit, the longest idle one is evicted. [int, 1 to 10000000]
#max.producer.ids.per.partition: 10000

# Memory for idempotent producer state in all partitions; at the limit, the longest idle are evicted; -1 for 1/8 of the heap. [long, bytes, -1 or more]
#producer.ids.memory.bytes: -1

# Maximum decompressed size of one batch, where the server reads its records. [int, bytes, 1024 to 2147483647]
#decompression.max.bytes: 67108864

# Number of partitions compacted at the same time. [int, 1 to 64]
#log.cleaner.threads: 1

# Memory for compaction's deduplication across all threads, at 32 bytes per key; 0 for 32 MiB plus a fifth of the heap above 256 MiB. [long, 0 to 8589934592]
#log.cleaner.dedupe.buffer.size: 0

# Interval at which compaction looks for work when there was none and no checkpoint followed. [long, ms, 1 or more]
#log.cleaner.backoff.ms: 15000

# Maximum read and write throughput of each compaction thread. [long, bytes/s, 1024 or more; live]
#log.cleaner.io.max.bytes.per.second: 9223372036854775807

# Minimum time between two rewrites of a replica that remove erased records, unless a client waits for one. [long, ms, 0 or more]
#log.erasure.interval.ms: 3600000

# Memory for the erasures of a partition that wait for its rewrite; each takes 160 bytes and its key. At half of it the rewrite starts early. [long, bytes, 1024 to 8388608]
#log.erasure.pending.bytes: 2097152

# ---- Tiered storage and backups ----

# Object store: s3://BUCKET/PREFIX, or a shared directory. If empty, a single node uses remote in data.dir, which is not a backup. [string, s3://BUCKET/PREFIX or a directory]
#remote.storage.url: ""

# URL of an S3-compatible store, such as https://s3.example.com; empty for AWS. [string, http[s]://HOST[:PORT][/PATH]]
#remote.storage.s3.endpoint: ""

# Region of the bucket. [string, letters, digits and -]
#remote.storage.s3.region: "us-east-1"

# Whether to use path-style bucket addressing, which many S3-compatible stores require. [boolean, true or false]
#remote.storage.s3.path.style: false

# File with aws_access_key_id and aws_secret_access_key under [default]; changes take effect immediately. [string, any text]
#remote.storage.s3.credentials.file: ""

# Whether credentials come from AWS's default chain instead: environment, ~/.aws without single sign-on, or the role of the pod or instance. [boolean, true or false]
#remote.storage.s3.credentials.chain: false

# Server-side encryption of uploads: AES256, aws:kms, or the id, ARN or alias of a KMS key. If empty, the bucket's default applies. [string, AES256, aws:kms, or a KMS key's id, ARN or alias/NAME]
#remote.storage.s3.encryption: ""

# Proxy for requests to the store, such as http://proxy:3128. If empty, HTTP_PROXY applies, also to HTTPS; HTTPS_PROXY is not read. [string, http[s]://HOST:PORT]
#remote.storage.s3.proxy: ""

# Timeout for a response from the object store. An upload gets this much time per 8 MiB. [int, ms, 100 to 3600000]
#remote.storage.s3.timeout.ms: 30000

# Maximum average upload throughput of this node. [long, bytes/s, 1 or more]
#remote.log.manager.copy.max.bytes.per.second: 9223372036854775807

# Maximum average download throughput of this node. [long, bytes/s, 1 or more]
#remote.log.manager.fetch.max.bytes.per.second: 9223372036854775807

# Size of the cache in data.dir for remote data that consumers read. [long, bytes, 1048576 or more]
#remote.cache.bytes: 1073741824

# Maximum delay before new records are uploaded, and the interval between backups. [long, ms, 100 to 86400000]
#remote.upload.interval.ms: 300000

# Retention time of older backups, including their deleted records and topics. [long, ms, 0 or more]
#remote.backup.retention.ms: 86400000

# ---- Replication ----

# A follower that lags for this long is removed from the in-sync replicas (ISR); up to 25 % earlier or later if it has no records to fetch. [int, ms, 100 to 3600000]
#replica.lag.time.max.ms: 30000

# How long a leader holds a follower's fetch when there are no new records. Unless it is set, idle partitions wait up to 10 s. [int, ms, 1 to 60000]
#replica.fetch.wait.max.ms: 500

# A follower abandons a fetch whose reply takes this much longer than the wait time, unless records are still arriving. [int, ms, 10 to 60000]
#replica.fetch.timeout.ms: 2000

# Maximum size of batches in one reply to a follower, but always one whole batch; less on slow or short links. [int, bytes, 16384 to 16777216]
#replica.fetch.response.max.bytes: 8388608

# Memory for records in flight between replicas, half for each direction; small fetches and single batches always pass. [long, bytes, 1048576 to 1099511627776]
#replica.fetch.memory.bytes: 33554432

# Delay before a follower retries a failed fetch; it doubles with each further failure. [int, ms, 1 to 60000]
#replica.fetch.backoff.ms: 50

# Maximum delay before a follower retries a failed fetch. [int, ms, 1 to 60000]
#replica.fetch.backoff.max.ms: 1000

# Number of concurrent fetches from a log shard to one leader, each for other partitions. Unless it is set, idle partitions get more. [int, 1 to 64]
#num.replica.fetchers: 4

# Maximum number of partitions in one fetch. [int, 1 to 100000]
#replica.fetch.partitions.max: 1000

# Throttle for replicas that are being added to this node, as in a reassignment. [long, 1024 or more; live]
#replication.throttle.bytes.per.sec: 52428800

# Directory of the client properties files that links use to authenticate to other clusters. [string, any text]
#link.config.dir: "conf/links"

# Memory for the fetches of all links; one reply may have half of it. [int, bytes, 8388608 to 1073741824]
#link.memory.bytes: 33554432

# Maximum number of links; each has a thread on every node. [int, 0 to 1000]
#links.max: 20

# ---- Streams ----

# Maximum number of open streams of one connection. [int, 1 to 1000000]
#stream.max.per.connection: 1000

# Maximum number of streams of one connection that are members of consumer groups. [int, 0 to 1000000]
#stream.max.group.members: 100

# Maximum number of partitions that one stream reads from. [int, 1 to 1000000]
#stream.max.partitions: 10000

# Maximum number of records of a queue that one stream holds, or one request takes. [int, 1 to 1000000]
#stream.max.locked.records: 10000

# Maximum number of in-flight requests per connection; at the limit, the broker stops reading from it. [int, 1 to 1000000]
#stream.max.inflight.requests: 1024

# Maximum size of a message of records, with its envelope. In JSON, a single record may exceed it. [int, bytes, 4096 to 16777216]
#stream.message.max.bytes: 65536

# Whether WebSocket messages are compressed for clients that offer permessage-deflate. [boolean, true or false]
#websocket.compression.enable: false

# Credit in records of a subscription by URL; renewed automatically as it is used. [long, 1 or more]
#stream.url.credit.records: 1000

# Credit in bytes of a subscription by URL; renewed automatically as it is used. [long, bytes, 1024 or more]
#stream.url.credit.bytes: 1048576

# Interval at which the server pings an idle client. [int, ms, 100 to 3600000]
#stream.ping.interval.ms: 2000

# A client that announced heartbeats and has been silent for this long is disconnected. [int, ms, 200 to 3600000]
#stream.ping.timeout.ms: 5000

# A connection with presence rows is closed if it answers no ping for this long. [int, ms, 1000 to 3600000]
#presence.timeout.ms: 20000

# How long presence rows outlast a lost connection or node, so that clients can reconnect. [int, ms, 0 to 3600000]
#presence.grace.ms: 15000

# Maximum size of the value of a presence row. [int, bytes, 1 to 65536]
#presence.value.max.bytes: 4096

# Maximum number of presence rows of one connection. [int, 1 to 1000000]
#presence.max.rows.per.connection: 100

# Maximum number of presence rows of one ticket subject or user on this node. [int, 1 to 2147483647]
#presence.max.rows.per.subject: 2000

# Heap for tracking the presence rows of this node's connections. [long, bytes, 1024 or more]
#presence.memory.bytes: 33554432

# How long clients are told to wait before they reconnect when the server shuts down. [int, ms, 0 to 3600000]
#stream.goaway.delay.ms: 0

# Maximum size of one read of a stream from the log. [int, bytes, 4096 to 67108864]
#stream.fetch.max.bytes: 1048576

# How long single records wait at the endpoint to be batched with others. [int, ms, 0 to 60000]
#stream.batch.linger.ms: 0

# Size at which a batch of single records is written without waiting longer. [int, bytes, 0 to 16777216]
#stream.batch.bytes: 16384

# Memory for single records waiting to be written on this node; more wait or fail with THROTTLED. 0 for 1/8 of the heap, at least 32 MiB. [int, bytes, 0 to 2147483647]
#stream.batch.buffer.bytes: 0

# Encoded records that one shared reader keeps for its subscribers; a subscriber further behind reads from the log. [int, bytes, 65536 to 2147483647]
#stream.tail.buffer.bytes: 4194304

# Heap for the keys of all tables that are filtered by value, 0 for an eighth of the heap; a table that needs more fails with LIMIT_EXCEEDED. [long, bytes, 0 or more]
#stream.table.memory.bytes: 0

# The part of stream.table.memory.bytes that one connection may use, 0 for an eighth. [long, bytes, 0 or more]
#stream.table.connection.bytes: 0

# The part of stream.table.memory.bytes for one user, or for its tickets with equal limits; 0 for a quarter. [long, bytes, 0 or more]
#stream.table.client.bytes: 0

# ---- Consumer groups ----

# Minimum session timeout of a member of a classic group. [int, ms, 1 to 2147483647]
#group.min.session.timeout.ms: 6000

# Maximum session timeout of a member of a classic group. [int, ms, 1 to 2147483647]
#group.max.session.timeout.ms: 1800000

# How long an empty classic group waits for more members before its first assignment. [int, ms, 0 to 2147483647]
#group.initial.rebalance.delay.ms: 3000

# How long a new classic member that sends nothing is kept while it waits for a rebalance. [int, ms, 1 to 2147483647]
#group.new.member.join.timeout.ms: 300000

# Maximum number of members of a classic group. [int, 1 to 2147483647]
#group.max.size: 2147483647

# Session timeout of the consumer protocol: a member is removed after this long without a heartbeat. [int, ms, 1 to 2147483647]
#group.consumer.session.timeout.ms: 45000

# Heartbeat interval of members of the consumer protocol. [int, ms, 1 to 2147483647]
#group.consumer.heartbeat.interval.ms: 5000

# Maximum number of members of a group of the consumer protocol. [int, 1 to 2147483647]
#group.consumer.max.size: 2147483647

# Assignors of the consumer protocol: uniform, range; the first is the default. [list, comma-separated]
#group.consumer.assignors: "uniform,range"

# Maximum number of instructions that a topic pattern compiles to; a repetition counts as often as it repeats. [int, 1 to 100000]
#group.consumer.pattern.max.size: 2000

# Whether groups with members can move from the classic to the consumer protocol and back. [choice, one of disabled, upgrade, downgrade, bidirectional]
#group.consumer.migration.policy: bidirectional

# Session timeout of Streams groups: a client is removed after this long without a heartbeat. [int, ms, 1 to 2147483647]
#group.streams.session.timeout.ms: 45000

# Heartbeat interval of clients in Streams groups. [int, ms, 1 to 2147483647]
#group.streams.heartbeat.interval.ms: 5000

# Maximum number of clients in a Streams group. [int, 1 to 2147483647]
#group.streams.max.size: 2147483647

# Number of standby replicas of each task that has state. [int, 0 to 2]
#group.streams.num.standby.replicas: 0

# How long an empty Streams group waits for more clients before it assigns tasks. [int, ms, 0 to 2147483647]
#group.streams.initial.rebalance.delay.ms: 3000

# Maximum number of groups with group-level settings. Most queues have some. [int, 0 to 100000; live]
#group.settings.max.groups: 20000

# Maximum length of the metadata committed with an offset, in characters as Kafka counts them. [int, bytes, 0 to 2147483647]
#offset.metadata.max.bytes: 4096

# How long an empty group's offsets are kept. If not set, they are kept longer, until state.memory.bytes runs short. [int, 1 to 2147483647]
#offsets.retention.minutes: 10080

# Interval at which expired offsets are removed. [int, ms, 1 to 2147483647]
#offsets.retention.check.interval.ms: 600000

# ---- Queues ----

# Session timeout of share groups: a worker is removed after this long without a heartbeat. [int, ms, 1 to 2147483647]
#group.share.session.timeout.ms: 45000

# Heartbeat interval of the workers in share groups. [int, ms, 1 to 2147483647]
#group.share.heartbeat.interval.ms: 5000

# How long a worker has to acknowledge a record, or to renew its lock. [int, ms, 100 to 43200000]
#group.share.record.lock.duration.ms: 30000

# Maximum number of delivery attempts before a record becomes a dead letter. [int, 1 to 1000]
#group.share.delivery.count.limit: 5

# Maximum number of record locks per partition for each share group. [int, 1 to 10000]
#group.share.partition.max.record.locks: 2000

# Whether workers may renew their locks. [boolean, true or false]
#group.share.renew.acknowledge.enable: true

# Where a queue starts in a topic. Unless this is set, queues that Millrace's own clients and commands create store earliest. [string, latest, earliest, or a duration such as by_duration:PT1H]
#group.share.auto.offset.reset: "latest"

# Whether workers get the records of open and aborted transactions. Unless this is set, Millrace's own queues store read_committed. [choice, one of read_uncommitted, read_committed]
#group.share.isolation.level: read_uncommitted

# With key, the records of a key go to one worker at a time, in the order of their partition. [choice, one of none, key]
#group.share.order: none

# Number of unfinished records per partition that key ordering scans for unblocked keys. [int, 1 to 10000000]
#group.share.key.window: 100000

# Backoff before a released record is redelivered; it doubles with each attempt. [long, ms, 0 to 31536000000]
#group.share.retry.backoff.ms: 0

# Upper limit of the exponential backoff that starts at share.retry.backoff.ms. [long, ms, 0 to 31536000000]
#group.share.retry.backoff.max.ms: 3600000

# Whether a record with the header deliver-at waits until that time. Unless this is set, Millrace's own queues store true. [boolean, true or false]
#group.share.schedule.enable: false

# Maximum number of members of a share group. [int, 1 to 100000]
#group.share.max.size: 1000

# Maximum number of Kafka share consumers that fetch from this node. [int, 1 to 1000000]
#group.share.max.share.sessions: 2000

# Heap for queue state, within state.memory.bytes; at the limit, queues with large state stop reading new records. [long, bytes, 1024 or more]
#share.state.max.bytes: 67108864

# Heap for old batches whose records workers take a few at a time; at the limit, each fetch reads its batch again. [long, bytes, 1024 or more]
#share.read.cache.bytes: 16777216

# Heap for tracking a queue's dead letters in one partition; beyond it, the oldest cannot be redelivered. [long, bytes, 1024 or more]
#share.dead.letters.max.bytes: 2097152

# Number of partitions of __share_group_state when it is created; each has one coordinator. [int, 1 to 10000]
#share.coordinator.state.topic.num.partitions: 50

# Replication factor of __share_group_state when it is created; auto: as for other topics. [int, auto, or 1 to 32767]
#share.coordinator.state.topic.replication.factor: auto

# The min.insync.replicas of __share_group_state when it is created; auto for that of other topics. [int, auto, or 1 to 32767]
#share.coordinator.state.topic.min.isr: auto

# Segment size of __share_group_state when it is created. [int, bytes, 1024 to 2147483647]
#share.coordinator.state.topic.segment.bytes: 8388608

# Whether a group's dead-letter topic is created with its first dead letter. [boolean, true or false]
#errors.deadletterqueue.auto.create.topics.enable: false

# Required name prefix of automatically created dead-letter topics. [string, any text]
#errors.deadletterqueue.topic.name.prefix: "dlq."

# ---- Group coordinators ----

# Number of partitions of __consumer_offsets when it is created; each has one coordinator. [int, 1 to 10000]
#offsets.topic.num.partitions: 50

# Replication factor of __consumer_offsets when it is created; auto: default.replication.factor. [int, auto, or 1 to 32767]
#offsets.topic.replication.factor: auto

# Segment size of __consumer_offsets when it is created; a coordinator reads all records not compacted yet when it loads. [int, bytes, 1024 to 2147483647]
#offsets.topic.segment.bytes: 1048576

# Compression of the records that coordinators write: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. [int, 0 to 4]
#offsets.topic.compression.codec: 0

# Size of one read while a coordinator is loading. [int, 16384 to 268435456]
#offsets.load.buffer.size: 5242880

# Number of coordinators loaded at the same time. [int, 1 to 256]
#group.coordinator.load.threads: 2

# Maximum number of requests waiting for this node's coordinators; more fail with THROTTLED. [int, 1 to 2147483647]
#group.coordinator.pending.requests: 100000

# Maximum size of requests waiting for this node's coordinators; more fail with THROTTLED. [long, bytes, 65536 or more]
#group.coordinator.pending.bytes: 134217728

# Maximum size of the batch in which a coordinator collects records while an append is in flight. [int, bytes, 1024 to 16777216]
#group.coordinator.batch.bytes: 262144

# How long a lookup of a group's coordinator waits for the coordinator to load. [int, ms, 1 to 3600000]
#group.coordinator.find.timeout.ms: 5000

# ---- Transactions ----

# Maximum transaction timeout of a producer; its open transaction delays consumers. [int, ms, 1 to 2147483647]
#transaction.max.timeout.ms: 900000

# Maximum number of partitions in one transaction. [int, 1 to 100000]
#transaction.max.partitions: 10000

# Time without a transaction after which a transactional id expires. [int, ms, 1 to 2147483647; live]
#transactional.id.expiration.ms: 604800000

# Interval at which expired transactional ids are removed. [int, ms, 1 to 2147483647]
#transaction.remove.expired.transaction.cleanup.interval.ms: 3600000

# Maximum number of transactional ids of one coordinator. [int, 1 to 2147483647]
#transaction.coordinator.max.ids: 100000

# Number of partitions of __transaction_state when it is created; each has one coordinator. [int, 1 to 10000]
#transaction.state.log.num.partitions: 50

# Replication factor of __transaction_state when it is created; auto: default.replication.factor. [int, auto, or 1 to 32767]
#transaction.state.log.replication.factor: auto

# min.insync.replicas of __transaction_state when it is created; auto: as for other topics. [int, auto, or 1 to 32767]
#transaction.state.log.min.isr: auto

# Segment size of __transaction_state when it is created; a coordinator reads all records not compacted yet when it loads. [int, bytes, 1024 to 2147483647]
#transaction.state.log.segment.bytes: 1048576

# Size of one read while a transaction coordinator is loading. [int, 16384 to 268435456]
#transaction.state.log.load.buffer.size: 5242880

# ---- The schema registry ----

# Port of http.host with the schema registry at / instead of /registry; 0 for any free port, -1 to disable. [int, -1 to 65535]
#schema.registry.port: -1

# Maximum length of a schema that is registered. [int, bytes, 1024 to 16777216]
#schema.max.bytes: 1048576

# Memory for parsed schemas and for decoding or encoding values; more is rejected. 0 for 1/4 of the heap. [long, bytes, 0 or more]
#schema.memory.bytes: 0

# ---- Defaults of topic settings ----

# Maximum size of a record batch, after compression. [int, bytes, 0 to 2147483647; live]
#topic.defaults.max.message.bytes: 1048588

# Whether a record keeps the producer's timestamp or gets the broker's time of the append. [choice, one of CreateTime, LogAppendTime; live]
#topic.defaults.message.timestamp.type: CreateTime

# How far a producer's timestamp may be before the broker's clock. [long, ms, 0 or more; live]
#topic.defaults.message.timestamp.before.max.ms: 9223372036854775807

# How far a producer's timestamp may be ahead of the broker's clock. [long, ms, 0 or more; live]
#topic.defaults.message.timestamp.after.max.ms: 3600000

# Segments whose newest record is older than this are deleted; -1 for never. If not set: from the append, and -1 with a key index. [long, ms, -1 or more; live]
#topic.defaults.retention.ms: 604800000

# The oldest segments are deleted while a partition is larger than this; -1 for no limit. [long, bytes, -1 or more; live]
#topic.defaults.retention.bytes: -1

# Maximum size of a segment; the log rolls before it is exceeded. [int, bytes, 1024 to 2147483647; live]
#topic.defaults.segment.bytes: 1073741824

# The log rolls when the first record of the active segment is older than this. [long, ms, 1 or more; live]
#topic.defaults.segment.ms: 604800000

# Maximum random time by which a segment is rolled before segment.ms. [long, ms, 0 or more; live]
#topic.defaults.segment.jitter.ms: 0

# Bytes of log between two entries of the offset index. [int, bytes, 0 to 2147483647; live]
#topic.defaults.index.interval.bytes: 4096

# The log rolls when an index of the active segment reaches this size. [int, bytes, 4096 to 2147483647; live]
#topic.defaults.segment.index.bytes: 10485760

# Compression of stored batches; producer keeps them as sent. [choice, one of producer, uncompressed, gzip, snappy, lz4, zstd; live]
#topic.defaults.compression.type: producer

# Maximum time between an append and its fsync with flush.mode=async. [long, ms, 0 or more; live]
#topic.defaults.flush.ms: 1000

# Number of records after which a partition is fsynced before flush.ms; 1 means flush.mode=ack. [long, 1 or more; live]
#topic.defaults.flush.messages: 9223372036854775807

# ack: fsync before acknowledging; async: fsync later. The default is async if flush.ms is set to 1000 or more, or flush.messages above 1. [choice, one of async, ack; live]
#topic.defaults.flush.mode: ack

# Minimum in-sync replicas for acks=all, capped at the replica count; auto: 2 with three or more replicas, otherwise 1. [int, auto, or 1 to 32767; live]
#topic.defaults.min.insync.replicas: auto

# Whether an out-of-sync replica may become leader as a last resort, which can lose acknowledged records. [boolean, true or false; live]
#topic.defaults.unclean.leader.election.enable: false

# Whether every record of a batch is checked before it is appended. [boolean, true or false; live]
#topic.defaults.validate.records: false

# How old records are removed: delete by retention.*; compact keeps the last record of each key; none keeps all. [list, one or more of delete, compact, comma-separated, or none; live]
#topic.defaults.cleanup.policy: "delete"

# How long compaction keeps a tombstone (a record without value) after it removed the older records of its key. [long, ms, 0 or more; live]
#topic.defaults.delete.retention.ms: 86400000

# Segments whose newest record is younger than this are not compacted. [long, ms, 0 or more; live]
#topic.defaults.min.compaction.lag.ms: 0

# Records older than this are compacted even if min.cleanable.dirty.ratio is not reached. [long, ms, 1 or more; live]
#topic.defaults.max.compaction.lag.ms: 9223372036854775807

# Compaction starts when this fraction of the closed segments has not been compacted yet. [double, 0.0 to 1.0; live]
#topic.defaults.min.cleanable.dirty.ratio: 0.5

# Enables tiered storage: records are uploaded to the object store, for long retention and as a backup. [boolean, true or false; live]
#topic.defaults.remote.storage.enable: false

# How long uploaded segments are also kept on local disk; -1 for no limit, -2 for retention.ms. [long, ms, -2 or more; live]
#topic.defaults.local.retention.ms: -2

# Local size of a partition above which uploaded segments are deleted from disk; -1 for no limit, -2 for retention.bytes. [long, bytes, -2 or more; live]
#topic.defaults.local.retention.bytes: -2

# Stops uploads to tiered storage; existing remote data stays readable. [boolean, true or false; live]
#topic.defaults.remote.log.copy.disable: false

# Allows disabling remote.storage.enable, which deletes the records that exist only in the object store. [boolean, true or false; live]
#topic.defaults.remote.log.delete.on.disable: false
