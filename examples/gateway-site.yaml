# What site.yaml needs for Internet mail (x400-site(5)): a gateway, and a connector to x400gw.
# Apply with: x400ctl apply gateway-site.yaml; other objects stay.
base: /o=Acme/ou=London
objects:
  cn=Configuration/cn=Gateways/cn=Internet:
    domain: x400.example.com
    or-address: C=GB; A= ; P=ACME; O=MailGate
    postmaster: C=GB; A= ; P=ACME; O=London; S=postmaster

  # Ann.Smith@x400.example.com is G=Ann; S=Smith in London.
  cn=Configuration/cn=Gateways/cn=Internet/cn=Mappings/cn=London:
    domain: x400.example.com
    or-prefix: C=GB; A= ; P=ACME; O=London

  cn=Configuration/cn=Connections/cn=to Internet:
    stack: cn=Configuration/cn=Servers/cn=EX1/cn=TCP (EX1)
    remote-mta-name: X400GW
    remote-mta-password: change me as well
    remote-hosts: [127.0.0.1]
    remote-port: 10102
    open-interval: 30
    address-spaces: [C=GB; A= ; P=ACME; O=MailGate]
