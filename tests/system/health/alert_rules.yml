# SPDX-License-Identifier: Apache-2.0
# For "promtool test rules": which alerts fire, on nodes that each have one kind of trouble.
rule_files: [../../../dist/x400d.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="x400d", instance="down"}', values: '1 0x30'}
      - {series: 'up{job="other", instance="other"}', values: '0x30'}

      - {series: 'up{job="x400d", instance="well"}', values: '1 0 1x30'}
      - {series: 'x400d_attention_level{job="x400d", instance="well"}', values: '0x30'}
      - {series: 'x400d_matters{job="x400d", instance="well", level="stopped"}', values: '0x30'}
      - {series: 'x400d_matters{job="x400d", instance="well", level="late"}', values: '0x30'}
      - {series: 'x400d_rule_matters{job="x400d", instance="well", rule="events"}', values: '3x30'}
      - {series: 'x400d_connector_failing{instance="well", name="empty"}', values: '1x30'}
      - {series: 'x400d_connector_waiting{instance="well", name="empty"}', values: '0x30'}
      - {series: 'x400d_connector_failing{instance="well", name="busy"}', values: '0x30'}
      - {series: 'x400d_connector_waiting{instance="well", name="busy"}', values: '500x30'}
      - {series: 'x400d_notification_failing{instance="well"}', values: '0 1 0x30'}
      - {series: 'x400d_certificate_file_usable{instance="well"}', values: '1 0 1x30'}
      - series: 'x400d_certificate_end_timestamp_seconds{instance="well", attribute="certificate"}'
        values: '1900800x30'
      - series: 'x400d_certificate_end_timestamp_seconds{instance="well", attribute="revocation-lists"}'
        values: '172800x30'

      - {series: 'x400d_attention_level{job="x400d", instance="peer"}', values: '2x30'}
      - {series: 'x400d_matters{job="x400d", instance="peer", level="stopped"}', values: '1x30'}
      - {series: 'x400d_rule_matters{job="x400d", instance="peer", rule="cannot-open"}', values: '1x30'}
      - {series: 'x400d_connector_failing{instance="peer", name="to Oslo"}', values: '1x30'}
      - {series: 'x400d_connector_waiting{instance="peer", name="to Oslo"}', values: '40x30'}

      - {series: 'x400d_attention_level{job="x400d", instance="store"}', values: '2x30'}
      - {series: 'x400d_matters{job="x400d", instance="store", level="stopped"}', values: '1x30'}
      - {series: 'x400d_rule_matters{job="x400d", instance="store", rule="store"}', values: '1x30'}

      - {series: 'x400d_matters{job="x400d", instance="late", level="late"}', values: '1x30'}
      - {series: 'x400d_rule_matters{job="x400d", instance="disk", rule="disk"}', values: '1x30'}
      - {series: 'x400d_notification_failing{instance="deaf"}', values: '1x30'}
      - {series: 'x400d_certificate_file_usable{instance="broken"}', values: '0x30'}
      - series: 'x400d_certificate_end_timestamp_seconds{instance="old", attribute="certificate"}'
        values: '1728000x30'
      - series: 'x400d_certificate_end_timestamp_seconds{instance="stale", attribute="revocation-lists"}'
        values: '80000x30'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="X400dDown", instance="down"}', value: 1}
          - {labels: '{alertname="X400dMailStopped", instance="peer"}', value: 1}
          - {labels: '{alertname="X400dStopped", instance="store"}', value: 1}
          - {labels: '{alertname="X400dMailLate", instance="late"}', value: 1}
          - {labels: '{alertname="X400dNeedsAttention", instance="disk"}', value: 1}
          - {labels: '{alertname="X400dCannotNotify", instance="deaf"}', value: 1}
          - {labels: '{alertname="X400dCertificateUnusable", instance="broken"}', value: 1}
          - {labels: '{alertname="X400dCertificateEnds", instance="old"}', value: 1}
          - {labels: '{alertname="X400dCertificateEnds", instance="stale"}', value: 1}
    alert_rule_test:
      - eval_time: 3m
        alertname: X400dMailStopped
        exp_alerts:
          - exp_labels: {severity: critical, instance: peer, name: to Oslo}
            exp_annotations:
              summary: 'Mail waits for "to Oslo", which cannot be opened'
              description: "See the cause with: x400ctl connector show, and test it with: x400ctl ping"
