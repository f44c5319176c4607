# SPDX-License-Identifier: Apache-2.0
# Alert rules for Prometheus. Name this file under rule_files, and call the job that scrapes x400d
# "x400d". Scrape every node of a cluster.
groups:
  - name: x400d
    rules:
      - alert: X400dDown
        expr: up{job="x400d"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "x400d or its x400-admin on {{ $labels.instance }} does not answer"
          description: "Assume that no mail flows there. See: systemctl status x400d x400-admin"

      - alert: X400dMailStopped
        expr: x400d_connector_failing == 1 and x400d_connector_waiting > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'Mail waits for "{{ $labels.name }}", which cannot be opened'
          description: "See the cause with: x400ctl connector show, and test it with: x400ctl ping"

      # The rule above says more about a connector, so it is left out here.
      - alert: X400dStopped
        expr: >-
          x400d_matters{level="stopped"}
          > on (job, instance) (x400d_rule_matters{rule="cannot-open"} or on (job, instance) 0 * x400d_attention_level)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Something stops the mail on {{ $labels.instance }}"
          description: "It may be the store, a listener or a certificate. See: x400ctl health"

      - alert: X400dMailLate
        expr: x400d_matters{level="late"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Mail is late on {{ $labels.instance }}"
          description: "See: x400ctl health"

      # Events that nobody has acknowledged are problems too, but any caller can cause them.
      - alert: X400dNeedsAttention
        expr: >-
          x400d_rule_matters{rule!~"events|refused|mta-certificate"}
          unless on (job, instance) x400d_matters{level=~"stopped|late"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The rule "{{ $labels.rule }}" holds on {{ $labels.instance }}'
          description: "See: x400ctl health"

      # Revocation lists are issued every few days.
      - alert: X400dCertificateEnds
        expr: >-
          x400d_certificate_end_timestamp_seconds{attribute!="revocation-lists"} - time() < 21 * 86400
          or x400d_certificate_end_timestamp_seconds - time() < 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.file }} ends soon, or has ended"
          description: "Replace the file; x400d needs no restart."

      - alert: X400dCertificateUnusable
        expr: x400d_certificate_file_usable == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.file }} cannot be used"
          description: "See why with: x400ctl health"

      - alert: X400dCannotNotify
        expr: x400d_notification_failing == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.channel }} of {{ $labels.instance }} takes no notifications"
          description: "Try it with: x400ctl notify test"
