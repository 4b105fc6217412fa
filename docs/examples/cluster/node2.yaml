node.id: 2
data.dir: data2
cluster.seeds: 127.0.0.1:7800,127.0.0.1:7810,127.0.0.1:7820

# Nodes that share a machine need different ports.
cluster.port: 7810
cluster.bus.port: 7811
tcp.port: 7071
http.port: 8081
kafka.port: 9093
