# A file whose listeners all demand a log-in, on a read-only root.
services:
  kafka:
    image: ${MILLRACE_IMAGE}
    read_only: true
    ports: ["127.0.0.1:29092:29092", "127.0.0.1:8080:8080"]
    environment:
      # HTTP is published too.
      MILLRACE_INSECURE_ALLOW: "true"
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:19092,OUTSIDE://localhost:29092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:SASL_PLAINTEXT,OUTSIDE:SASL_PLAINTEXT
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
      KAFKA_LISTENER_NAME_INSIDE_PLAIN_SASL_JAAS_CONFIG: &users >-
        org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="of-admin" user_ann="of-ann";
      KAFKA_LISTENER_NAME_OUTSIDE_PLAIN_SASL_JAAS_CONFIG: *users
    volumes: ["data:/var/lib/kafka/data"]
volumes:
  data:
