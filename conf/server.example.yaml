# An example of a Millrace broker's settings, with those that most people change. Copy it, edit the
# copy, and start the broker with: millrace serve --config FILE
# server.yaml, beside this file, lists every setting with its default.

# ---- Data ----

# The directory of all data on this node. For a service, use a path such as /var/lib/millrace.
data.dir: millrace-data

# The number of partitions of a new topic.
num.partitions: 3

# Kafka clients do not create the topics that they name, so a mistyped name is an error.
auto.create.topics.enable: false

# Records stay for seven days, the rows of tables for ever, and unfinished jobs for 45 days.
# To change that, set a topic's retention.ms: a default in this file would also delete rows and jobs.

# ---- Ports ----

# Kafka clients; HTTP, WebSocket and the console; the Java client and the command line.
kafka.port: 9092
http.port: 8080
tcp.port: 7070

# The sites whose pages may connect from a browser.
#http.allowed.origins: https://shop.example.org

# ---- Clients on other machines ----

# By default, only this machine can connect. Uncomment this block to accept other machines, with
# TLS, authentication and ACLs. ${config.dir} is the directory of this file.
#kafka.host: 0.0.0.0
#http.host: 0.0.0.0
#tcp.host: 0.0.0.0
#http.allowed.hosts: broker1.example.org
#security.mode: enforce
#kafka.tls.enable: true
#http.tls.enable: true
#tcp.tls.enable: true
#tls.certificate.file: ${config.dir}/server.pem
#tls.key.file: ${config.dir}/server.key

# ---- A cluster ----

# For production, 'millrace cluster setup' writes each node's file and certificates.
# By hand, give each node its own id, host and rack, and the same seeds.
#node.id: 1
#cluster.host: 10.0.0.1
#broker.rack: eu-west-1a
#cluster.seeds: 10.0.0.1:7800,10.0.0.2:7800,10.0.0.3:7800

# Confirms that only the nodes can reach the ports 7800 and 7801 of cluster.host.
#cluster.private.network: true

# TLS between the nodes, which security.mode: enforce needs. The certificate's common name is node.id.
#cluster.tls.certificate: ${config.dir}/node.pem
#cluster.tls.key: ${config.dir}/node.key
#cluster.tls.ca: ${config.dir}/nodes-ca.pem
