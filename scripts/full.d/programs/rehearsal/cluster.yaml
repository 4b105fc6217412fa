# The topics, users and ACLs of the production rehearsal. The chat creates its own topics.
topics:
  orders: {partitions: 6}
  mails: {partitions: 6}
users:
  chat: {password-variable: PASSWORD}
  shop: {password-variable: PASSWORD}
  shipping: {password-variable: PASSWORD}
  mailer: {password-variable: PASSWORD}
acls:
  - {principal: "User:chat", topic: messages, operations: [create, read, write]}
  - {principal: "User:chat", topic: members, operations: [create, read, write]}
  - {principal: "User:shop", topic: orders, operations: [write]}
  - {principal: "User:shipping", topic: orders, operations: [read]}
  - {principal: "User:shipping", group: shipping, operations: [read]}
  - {principal: "User:shipping", topic: mails, operations: [write]}
  - {principal: "User:mailer", topic: mails, operations: [read]}
  - {principal: "User:mailer", group: mailer, operations: [read]}
