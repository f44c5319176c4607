x400swim_broker_sources = files('engine.c', 'failover.c', 'initial_addresses.c', 'link.c', 'rabbitmq.c',
  'settings.c', 'stream.c', 'terminus.c')
