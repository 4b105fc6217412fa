node.id: 3
data.dir: data3
cluster.seeds: 127.0.0.1:7800,127.0.0.1:7810,127.0.0.1:7820

# Nodes that share a machine need different ports.
cluster.port: 7820
cluster.bus.port: 7821
tcp.port: 7072
http.port: 8082
kafka.port: 9094
