# SPDX-License-Identifier: Apache-2.0
# Alert rules for Prometheus. Name this file under rule_files, and call the job that scrapes x400d
# "x400d". Scrape the virtual address of an active/passive cluster, and every node of an active/active one.
#
# x400d_alert has one series for each warning or critical line of "x400ctl health". x400d has already
# applied its grace period, so these rules only sort the alerts by name. Some take the labels of the
# connector or the file from another metric.
groups:
  - name: x400d
    rules:
      - alert: X400dDown
        expr: up{job="x400d"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "x400d or its x400-admin on {{ $labels.instance }} is not responding"
          description: "Assume that this node is not processing mail. See: systemctl status x400d x400-admin"

      - alert: X400dMailStopped
        expr: >-
          x400d_connector_waiting
          and on (job, instance, name) x400d_alert{severity="critical", rule="cannot-open"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Mail is stopped on connector "{{ $labels.name }}"'
          description: "Run x400ctl connector show to see the cause, and x400ctl ping to test the connection."

      - alert: X400dStopped
        expr: x400d_alert{severity="critical", rule!="cannot-open"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Alert "{{ $labels.rule }}" {{ with $labels.name }}for "{{ . }}" {{ end }}on {{ $labels.instance }}'
          description: "{{ with $labels.file }}Replace {{ . }}. {{ end }}See: x400ctl health"

      - alert: X400dMailLate
        expr: >-
          x400d_alert{severity="warning",
          rule=~"late-.*|expiring|backlog|transfers-fail|report-overdue|uncollected"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Mail is late {{ with $labels.name }}for "{{ . }}" {{ end }}on {{ $labels.instance }}'
          description: "See: x400ctl health"

      - alert: X400dNeedsAttention
        expr: >-
          x400d_alert{severity="warning",
          rule!~"late-.*|expiring|backlog|transfers-fail|report-overdue|uncollected|mta-certificate"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Alert "{{ $labels.rule }}" {{ with $labels.name }}for "{{ . }}" {{ end }}on {{ $labels.instance }}'
          description: "See: x400ctl health"

      - alert: X400dCertificateEnds
        expr: >-
          (x400d_certificate_end_timestamp_seconds{attribute!="revocation-lists"} - time() < 21 * 86400
          or x400d_certificate_end_timestamp_seconds - time() < 86400)
          and on (job, instance, file) x400d_alert{severity="warning", rule="mta-certificate"}
          unless x400d_certificate_file_usable == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.file }} expires soon'
          description: "Replace the file. You do not need to restart x400d."

      - alert: X400dCertificateUnusable
        expr: >-
          x400d_certificate_file_usable == 0
          and on (job, instance, file) x400d_alert{severity="warning", rule="mta-certificate"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.file }} on {{ $labels.instance }} cannot be used'
          description: "See: x400ctl health"

      - alert: X400dCannotNotify
        expr: x400d_notification_failing == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Notifications from {{ $labels.instance }} to its {{ $labels.channel }} are failing"
          description: "To send a test notification, run: x400ctl notify test"
