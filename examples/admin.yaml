# Configuration of x400-admin (x400-admin.conf(5)), as /etc/x400d/admin.yaml.
# Without this file it listens on 127.0.0.1:8443, with a certificate of its own making.
listen: ["0.0.0.0:8443", "[::]:8443"]
names: [mta.example]          # by which browsers reach it
#certificate: /etc/x400d/admin/console.pem
#key: /etc/x400d/admin/console.key
session: {idle: 30, longest: 720}
#peers:
#  - {name: PARIS, url: "https://paris.example:8443", certificate: /etc/x400d/admin/paris.pem}
