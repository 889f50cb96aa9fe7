# Alert rules for Prometheus on the metrics of GET /metrics. Each has the name of its metric,
# and a line in docs/operating.md.
groups:
- name: pando
  rules:
  - alert: PandoNodeUnhealthy
    expr: pando_node_unhealthy > 0
    for: 2m
    annotations:
      summary: "{{ $labels.instance }} is not accepting work. For the reason, run: pandoctl why -admin {{ $labels.instance }}"
  - alert: PandoMembersUnreachable
    expr: pando_members_unreachable > 0
    for: 1m
    annotations:
      summary: "{{ $labels.instance }} has unreachable members that it cannot remove, and may have lost its quorum. Run pandoctl status on several nodes."
  - alert: PandoViewPending
    expr: pando_view_pending > 0
    for: 5m
    annotations:
      summary: "The members cannot agree on a new view, so no node can join or leave. Run pandoctl status to find unreachable members."
  - alert: PandoEntityMessagesExpired
    expr: rate(pando_entity_messages_expired_total[5m]) > 0
    for: 5m
    annotations:
      summary: "Messages to entities are expiring. Run pandoctl shards to check that a member hosts their kind."
  # The second term covers sends that a new node dropped before its first scrape.
  - alert: PandoEntitySendsUndelivered
    expr: increase(pando_entity_sends_undelivered_total[1h]) > 0 or (pando_entity_sends_undelivered_total > 0 unless last_over_time(pando_entity_sends_undelivered_total[1h] offset 1h))
    annotations:
      summary: "A durable send was dropped after its sender had committed. Search the log of {{ $labels.instance }} for 'durable send dropped'."
  - alert: PandoEntitySendsParked
    expr: pando_entity_sends_parked > 0
    annotations:
      summary: "A send of a typed entity failed and is parked. Search the logs for 'was parked', fix the cause, and retry it."
  - alert: PandoDeadLetters
    expr: rate(pando_dead_letters_total{reason="mailbox_full"}[5m]) > 0
    for: 5m
    annotations:
      summary: "Actors or connections are overloaded. The log of {{ $labels.instance }} names them."
  - alert: PandoStoreFreeBytes
    expr: pando_store_free_bytes / (pando_store_free_bytes + pando_store_used_bytes) < 0.1
    for: 5m
    annotations:
      summary: "The disk of {{ $labels.instance }} is nearly full: delete entities, or enlarge the disk."
  - alert: PandoStoreMemoryFull
    expr: pando_store_memory_full > 0
    annotations:
      summary: "{{ $labels.instance }} has reached its memory limit, so durable state cannot grow. Delete entities, add nodes, or raise the limit."
  - alert: PandoStoreSlowWrite
    expr: pando_store_slow_write_seconds > 0
    for: 5m
    annotations:
      summary: "Writes to the disk of {{ $labels.instance }} are slow: check the disk. Other nodes run its entities in the meantime."
  - alert: PandoStoreShardsWithoutPrimary
    expr: pando_store_shards_without_primary > 0
    for: 1m
    annotations:
      summary: "Durable entities are unavailable because a majority of their replicas is down. Start the nodes that hold those replicas."
  - alert: PandoStoreCopiesMissing
    expr: pando_store_copies_missing > 0
    for: 10m
    annotations:
      summary: "Some data has too few replicas. Restart the missing node or add another one, and do not stop another node until then."
  - alert: PandoStoreReplicasFailed
    expr: pando_store_replicas_failed > 0
    annotations:
      summary: "Data of {{ $labels.instance }} cannot be read: keep its directory. pandoctl status shows whether other nodes can replace the data."
  - alert: PandoRingCopiesMissing
    expr: pando_ring_copies_missing > 0
    for: 10m
    annotations:
      summary: "Some keys of the ring have too few replicas. Do not stop another node until the new replicas have caught up."
  - alert: PandoRingNodesMissing
    expr: pando_ring_nodes_missing > 0 unless pando_ring_nodes_missing offset 1d > 0
    for: 10m
    annotations:
      summary: "The ring has fewer nodes than its replication factor, so one more failure may make it unavailable. Restart the missing node or add another one. If the smaller size is intended, this alert clears after a day."
  - alert: PandoStoreFailing
    expr: pando_store_failing > 0
    for: 1m
    annotations:
      summary: "The disk of durable entities on {{ $labels.instance }} is full or broken: free space or repair the disk. Keep its directory, and see pandoctl status."
  - alert: PandoRingStoreFailing
    expr: pando_ring_store_failing > 0
    for: 1m
    annotations:
      summary: "The ring's disk on {{ $labels.instance }} is full or broken: free space or repair the disk. Keep its directory, and see pandoctl status."
  - alert: PandoReplicatedStoreFailing
    expr: pando_replicated_store_failing > 0
    for: 1m
    annotations:
      summary: "Changes to replicated data are in memory only on {{ $labels.instance }}: free space or repair the disk. Keep its directory, and see pandoctl status."
