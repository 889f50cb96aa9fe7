# Scenarios for "promtool test rules". Each lists all alerts that fire within half an hour.
rule_files: [../alerts.yml]
tests:
- name: all nodes have stopped
  interval: 1m
  input_series:
  - {series: 'up{job="pando",instance="a"}', values: 1x5 0x30}
  - {series: 'pando_node_unhealthy{job="pando",instance="a"}', values: 0x5 stale}
  promql_expr_test:
  - expr: &fired 'count by (alertname, severity) (last_over_time(ALERTS{alertstate="firing"}[30m]))'
    eval_time: 30m
    exp_samples:
    - {labels: '{alertname="PandoNodeDown",severity="critical"}', value: 1}
    - {labels: '{alertname="PandoClusterAbsent",severity="critical"}', value: 1}
- name: one of two clusters has vanished from service discovery
  interval: 1m
  input_series:
  - {series: 'pando_node_unhealthy{job="pods",namespace="one",instance="a"}', values: 0x5 stale}
  - {series: 'pando_node_unhealthy{job="pods",namespace="two",instance="b"}', values: 0x35}
  promql_expr_test:
  - expr: *fired
    eval_time: 30m
    exp_samples: [{labels: '{alertname="PandoClusterAbsent",severity="critical"}', value: 1}]
- name: a full disk alerts once
  interval: 1m
  input_series:
  - {series: 'pando_store_full{instance="a"}', values: 1x35}
  - {series: 'pando_problems{instance="a",code="store_full",severity="critical"}', values: 1x35}
  promql_expr_test:
  - expr: *fired
    eval_time: 30m
    exp_samples: [{labels: '{alertname="PandoStoreFull",severity="critical"}', value: 1}]
- name: a node restarts within three minutes, and an unrelated target is down
  interval: 1m
  input_series:
  - {series: 'up{job="pando",instance="a"}', values: 1x5 0x2 1x30}
  - {series: 'up{job="pando",instance="unrelated"}', values: 0x35}
  - {series: 'pando_node_unhealthy{job="pando",instance="a"}', values: 0x4 1 stale _ _ 1 0x30}
  - {series: 'pando_node_unhealthy{job="pando",instance="b"}', values: 0x35}
  - {series: 'pando_problems{job="pando",instance="b",code="store_nodes_missing",severity="critical"}', values: 0x5 1x3 0x30}
  promql_expr_test:
  - {expr: *fired, eval_time: 30m, exp_samples: []}
