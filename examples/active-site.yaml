# Initial configuration for a three-node active/active cluster. The nodes share one server and one stack,
# which lists all virtual addresses. With freebind, a node can listen on an address before it is assigned.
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

  # This remote MTA sees the first of the three addresses, which is the default for local-address.
  cn=Configuration/cn=Connections/cn=to Peer:
    stack: cn=Configuration/cn=Servers/cn=LONDON/cn=TCP
    remote-mta-name: PEER
    remote-hosts: 192.0.2.81
    address-spaces: C=GB; A= ; P=PEER

  # This remote MTA sees another address, so another node sends its mail.
  cn=Configuration/cn=Connections/cn=to Old:
    stack: cn=Configuration/cn=Servers/cn=LONDON/cn=TCP
    local-address: 192.0.2.13
    remote-mta-name: OLD
    remote-hosts: 192.0.2.82
    address-spaces: C=GB; A= ; P=OLD
