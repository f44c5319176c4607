# Node file of x400d: what is local to this machine (x400d.conf(5)).
# x400ctl init writes one like it. Start with: x400d -c /etc/x400d/node.yaml
node-name: ex1
store: /var/lib/x400d
socket: /run/x400d/control
socket-mode: 0660
socket-group: x400d
user: x400d
seed: /etc/x400d/site.yaml    # applied once, while the directory is empty
# notify-webhook: https://chat.example.org/hooks/SECRET    # is told when mail stops
log:
  - {to: system, level: info}
  - {to: /var/log/x400d/events.jsonl, level: debug}
