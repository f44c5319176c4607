mixer_sources += files('attachment.c', 'body.c', 'carried.c', 'copies.c', 'draft.c', 'envelope.c',
  'envelope_fields.c', 'heading.c', 'message.c', 'original.c', 'people.c', 'text.c', 'trace.c')
