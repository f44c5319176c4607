# Node file of x400gw: where its two neighbours are (x400gw.conf(5)).
# The sockets to and from Postfix have their defaults.
mta: 127.0.0.1:102
mta-t-selector: EX1
remote-mta-name: EX1            # mta-name and mta-password of the server in site.yaml
remote-password: change me
password: change me as well     # remote-mta-password of the connector in gateway-site.yaml
# If P1 leaves this machine, use TLS, and set tls: required at x400d's connector too.
#tls: required
#certificate: /etc/x400d/gateway/X400GW.pem
#private-key: /etc/x400d/gateway/X400GW.key
#trust-anchors: /etc/x400d/gateway/ca.pem
log:
  - {to: system, level: info}
