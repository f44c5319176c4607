# Site file of an active/active cluster of three nodes. They are one server with one stack, which lists
# the virtual addresses of all: with freebind a node listens on each before it gets it.
base: /o=Acme/ou=London
objects:
  /o=Acme: {}
  /o=Acme/ou=London:
    gdi: {country: GB, admd: " ", prmd: ACME}

  cn=Configuration/cn=Servers/cn=LONDON:
    mta-name: LONDON

  cn=Configuration/cn=Servers/cn=LONDON/cn=TCP:
    local-addresses: [192.0.2.11, 192.0.2.12, 192.0.2.13]
    freebind: true

  # This peer lists all three addresses, so any node can call it.
  cn=Configuration/cn=Connections/cn=to Peer:
    stack: cn=Configuration/cn=Servers/cn=LONDON/cn=TCP
    remote-mta-name: PEER
    remote-hosts: 192.0.2.81
    open-interval: 30
    address-spaces: C=GB; A= ; P=PEER

  # This one knows a single address. The node that has that address calls it.
  cn=Configuration/cn=Connections/cn=to Old:
    stack: cn=Configuration/cn=Servers/cn=LONDON/cn=TCP
    local-address: 192.0.2.13
    remote-mta-name: OLD
    remote-hosts: 192.0.2.82
    open-interval: 30
    address-spaces: C=GB; A= ; P=OLD
