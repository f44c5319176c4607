kind_sources += files(
  ['assoc.c', 'cluster_node.c', 'dispatch.c', 'ping.c', 'ping_report.c', 'stuck_distress.c', 'timeouts.c', 'view.c', 'x400.c',
   'bind/association_recovery.c', 'bind/bind.c', 'bind/established.c', 'bind/initiator.c',
   'calling/attempts.c', 'calling/backoff.c', 'calling/mail_collection.c', 'calling/remote_hosts.c',
   'calling/dialogue_mode.c', 'calling/public_hosts.c', 'calling/public_source.c',
   'calling/source_address.c', 'calling/source_check.c', 'calling/source_choice.c',
   'calling/connection_details.c',
   'profile/identify.c', 'profile/next_hop.c', 'profile/open_failure.c', 'profile/profile.c',
   'security/certificate_recheck.c', 'security/strong_bind.c', 'security/tls_policy.c',
   'state/association.c', 'state/failed_calls.c',
   'state/incoming_limit.c', 'state/postponed_open.c', 'state/used_tokens.c',
   'transfer/broken_transfers.c', 'transfer/checkpoint_notes.c', 'transfer/receive_memory.c',
   'transfer/resume_receiving.c', 'transfer/resume_sending.c', 'transfer/short_messages_first.c',
   'transfer/swim_retries.c', 'transfer/teardown.c', 'transfer/transfer.c', 'transfer/turn.c'])
