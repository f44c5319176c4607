# Node configuration file: the x400d settings that are specific to this host; see x400d.conf(5).
# x400ctl init creates a similar file. Start with: x400d -c /etc/x400d/node.yaml
# node-name defaults to the host name, and must differ between the nodes of a cluster.
store: /var/lib/x400d
socket: /run/x400d/control
socket-mode: 0660
socket-group: x400d
user: x400d
seed: /etc/x400d/site.yaml    # applied once, if the store has no configuration
# notify-webhook: https://chat.example.org/hooks/SECRET    # receives alert notifications
log:
  - {to: system, level: info}
  - {to: /var/log/x400d/events.jsonl, level: debug}
