node.id: 1
data.dir: data1
cluster.seeds: 127.0.0.1:7800,127.0.0.1:7810,127.0.0.1:7820

# Nodes that share a machine need different ports.
cluster.port: 7800
cluster.bus.port: 7801
tcp.port: 7070
http.port: 8080
kafka.port: 9092
