kind_sources += files('acceptance.c', 'mailbox.c')
