# Alert rules for Prometheus on the metrics of GET /metrics. Each has the name of its metric,
# and a line in docs/operating.md.
groups:
- name: pando
  rules:
  - alert: PandoNodeUnhealthy
    expr: pando_node_unhealthy > 0
    for: 2m
    annotations:
      summary: "{{ $labels.instance }} takes no work. Ask it why: pandoctl why -admin {{ $labels.instance }}"
  - alert: PandoMembersUnreachable
    expr: pando_members_unreachable > 0
    for: 1m
    annotations:
      summary: "{{ $labels.instance }} misses members and cannot remove them: is there a quorum? See pandoctl status on several nodes."
  - alert: PandoViewPending
    expr: pando_view_pending > 0
    for: 5m
    annotations:
      summary: "The members do not agree on a new view: nobody joins or leaves. See pandoctl status for who is unreachable."
  - alert: PandoEntityMessagesExpired
    expr: rate(pando_entity_messages_expired_total[5m]) > 0
    for: 5m
    annotations:
      summary: "Messages wait in vain for entities: does a member host their kind? See pandoctl shards."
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
      summary: "Actors or connections do not keep up with what is sent: the log of {{ $labels.instance }} names them."
  - alert: PandoStoreFreeBytes
    expr: pando_store_free_bytes / (pando_store_free_bytes + pando_store_used_bytes) < 0.1
    for: 5m
    annotations:
      summary: "The disk of {{ $labels.instance }} is nearly full: delete entities, or enlarge the disk."
  - alert: PandoStoreSlowWrite
    expr: pando_store_slow_write_seconds > 0
    for: 5m
    annotations:
      summary: "Writes to the disk of {{ $labels.instance }} are slow: look at the disk. Other nodes run its entities meanwhile."
  - alert: PandoStoreShardsWithoutPrimary
    expr: pando_store_shards_without_primary > 0
    for: 1m
    annotations:
      summary: "Durable entities do not answer, since most copies of their shards are away: start the nodes that have them."
  - alert: PandoStoreCopiesMissing
    expr: pando_store_copies_missing > 0
    for: 10m
    annotations:
      summary: "Some data has too few copies: start the node that is gone, or another one. Stop no other node until then."
  - alert: PandoStoreReplicasFailed
    expr: pando_store_replicas_failed > 0
    annotations:
      summary: "Data of {{ $labels.instance }} cannot be read: keep its directory. pandoctl status tells whether other nodes can replace the data."
  - alert: PandoRingCopiesMissing
    expr: pando_ring_copies_missing > 0
    for: 10m
    annotations:
      summary: "Some keys of the ring have too few copies, which are being made: stop no other node until they are there."
  - alert: PandoRingNodesMissing
    expr: pando_ring_nodes_missing > 0 unless pando_ring_nodes_missing offset 1d > 0
    for: 10m
    annotations:
      summary: "The ring has fewer nodes than each key has copies, so the next loss may stop it: start the node that is gone, or another one. If that is meant, this ends after a day."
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
      summary: "Changes of replicated data are in memory only on {{ $labels.instance }}: free space or repair the disk. Keep its directory, and see pandoctl status."
