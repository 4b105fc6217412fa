apiVersion: v2
name: millrace
description: An event-streaming server for Kafka's clients, HTTP and WebSocket
type: application
version: 0.12.0
appVersion: 0.12.0
