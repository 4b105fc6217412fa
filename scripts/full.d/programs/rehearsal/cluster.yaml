# The topics, users and ACLs of the production rehearsal. The chat creates its own topics.
topics:
  orders: {partitions: 6}
  mails: {partitions: 6}
  invoices: {partitions: 6}
  prices: {partitions: 3}
  # A new replica and a restore copy all its records, since the object store is only its backup.
  archive: {partitions: 300, settings: {retention.ms: -1, remote.backup.only: true}}
  accounts:
    partitions: 3
    settings: {flush.mode: ack, retention.ms: -1, key.history.enable: true, key.index.enable: true, erasure.enable: true, message.id.window.ms: 300000}
users:
  bank: {password-variable: PASSWORD}
  billing: {password-variable: PASSWORD}
  board: {password-variable: PASSWORD}
  chat: {password-variable: PASSWORD}
  shop: {password-variable: PASSWORD}
  shipping: {password-variable: PASSWORD}
  mailer: {password-variable: PASSWORD}
  pages: {password-variable: PASSWORD}
  old-prices: {password-variable: PASSWORD}
  new-prices: {password-variable: PASSWORD}
acls:
  - {principal: "User:bank", topic: accounts, operations: [read, write]}
  - {principal: "User:billing", topic: orders, operations: [read]}
  - {principal: "User:billing", group: billing, operations: [read]}
  - {principal: "User:billing", topic: invoices, operations: [write]}
  - {principal: "User:board", topic: orders, operations: [read]}
  - {principal: "User:chat", topic: messages, operations: [create, alter-configs, read, write]}
  - {principal: "User:chat", topic: members, operations: [create, read, write]}
  - {principal: "User:chat", topic: presence, operations: [create, read, write]}
  - {principal: "User:shop", topic: orders, operations: [write]}
  - {principal: "User:shipping", topic: orders, operations: [read]}
  - {principal: "User:shipping", group: shipping, operations: [read]}
  - {principal: "User:shipping", topic: mails, operations: [write]}
  - {principal: "User:mailer", topic: mails, operations: [read]}
  - {principal: "User:mailer", group: mailer, operations: [read]}
  - {principal: "User:pages", topic: prices, operations: [read]}
  - {principal: "User:old-prices", topic: prices, operations: [write]}
  - {principal: "User:new-prices", topic: prices, operations: [write]}
