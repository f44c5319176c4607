# Initial configuration for an active/passive cluster. Inbound and outbound connections use the stack's
# virtual address, whichever node is active, so remote MTAs only need to know 192.0.2.10.
# With freebind, a node can listen on the address before it is assigned.
base: /o=Acme/ou=London
objects:
  /o=Acme: {}
  /o=Acme/ou=London:
    gdi: {country: GB, admd: " ", prmd: ACME}

  cn=Configuration/cn=Servers/cn=EX1:
    mta-name: EX1

  cn=Configuration/cn=Servers/cn=EX1/cn=TCP (EX1):
    local-addresses: [192.0.2.10]
    freebind: true
    t-selector: EX1

  cn=Configuration/cn=Connections/cn=to Peer:
    stack: cn=Configuration/cn=Servers/cn=EX1/cn=TCP (EX1)
    remote-mta-name: PEER
    remote-hosts: 192.0.2.80
    outgoing-t-selector: PEER
    address-spaces: C=GB; A= ; P=PEER
