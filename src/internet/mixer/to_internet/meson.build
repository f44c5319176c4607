mixer_sources += files('attachment.c', 'body.c', 'carried_fields.c', 'draft.c', 'envelope.c', 'envelope_fields.c',
   'forwarder.c', 'heading.c', 'marking.c', 'message.c', 'original.c', 'people.c',
   'text.c', 'trace.c', 'transactions.c')
