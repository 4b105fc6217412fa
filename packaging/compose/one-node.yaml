# One broker, without log-ins. Kafka's clients use localhost:9092 on the host, and millrace:19092 in other containers.
# The console is at http://localhost:8080.
services:
  millrace:
    image: ${MILLRACE_IMAGE:-millrace}
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8080:8080", "127.0.0.1:7070:7070"]
    environment:
      # Everyone who reaches a port may read and write everything.
      MILLRACE_INSECURE_ALLOW: "true"
      MILLRACE_LISTENERS: CONTAINERS://:19092,HOST://:9092
      MILLRACE_ADVERTISED_LISTENERS: CONTAINERS://millrace:19092,HOST://localhost:9092
      MILLRACE_LISTENER_SECURITY_PROTOCOL_MAP: CONTAINERS:PLAINTEXT,HOST:PLAINTEXT
      # All clients on the host come from one address.
      MILLRACE_MAX_CONNECTIONS_PER_IP: 10000
    volumes: ["data:/var/lib/millrace"]
    stop_grace_period: 60s

volumes:
  data:
