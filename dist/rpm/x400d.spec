# SPDX-License-Identifier: Apache-2.0
# Defines the same packages as debian/control. "rpmbuild -tb" builds them from the archive of "make dist".
# If a distribution lacks the dependencies of a component, omit it, as in "--without postgresql".
%bcond_without postgresql
%bcond_without mail_gateway
%bcond_without swim_gateway
%bcond_without page

%{!?_unitdir:%global _unitdir %{_prefix}/lib/systemd/system}
%{!?_sysusersdir:%global _sysusersdir %{_prefix}/lib/sysusers.d}
%{!?_tmpfilesdir:%global _tmpfilesdir %{_prefix}/lib/tmpfiles.d}
%global units x400d.service x400-admin.service x400drop.service x400drop-remote.service
# An upgrade does not restart these, because systemd may then run the job at once, while x400d is restarting.
%global timers x400-backup.timer x400-backup-copy.timer x400-sync.timer

Name:           x400d
Version:        0.10.0~dev
Release:        1%{?dist}
Summary:        X.400 message transfer agent for TCP/IP networks and clusters
# The page of the web console includes Preact.
License:        Apache-2.0 AND MIT
Source0:        %{name}-%{version}.tar.xz

BuildRequires:  gcc >= 16
BuildRequires:  libunistring-devel
BuildRequires:  meson >= 0.61
BuildRequires:  pkgconfig(expat)
BuildRequires:  pkgconfig(gnutls) >= 3.6.3
BuildRequires:  pkgconfig(jansson) >= 2.13
BuildRequires:  pkgconfig(ldap) >= 2.5
BuildRequires:  pkgconfig(libcrypt) >= 4.3
BuildRequires:  pkgconfig(libcrypto) >= 3.0
BuildRequires:  pkgconfig(libcurl) >= 7.71
BuildRequires:  pkgconfig(libmicrohttpd) >= 0.9.71
BuildRequires:  pkgconfig(libseccomp) >= 2.4.2
BuildRequires:  pkgconfig(libssl) >= 3.0
BuildRequires:  pkgconfig(libsystemd)
BuildRequires:  pkgconfig(libuv) >= 1.32
BuildRequires:  pkgconfig(sqlite3) >= 3.34
BuildRequires:  pkgconfig(yaml-0.1)
BuildRequires:  systemd-rpm-macros
%if %{with postgresql}
BuildRequires:  pkgconfig(libpq) >= 14
%endif
%if %{with mail_gateway}
BuildRequires:  pkgconfig(gmime-3.0) >= 3.2.1
%endif
%if %{with swim_gateway}
BuildRequires:  pkgconfig(libqpid-proton) >= 0.37
BuildRequires:  pkgconfig(zlib)
%endif
%if %{with page}
BuildRequires:  /usr/bin/esbuild
BuildRequires:  mandoc
%endif

# The programs load libcurl and libldap when they need them, so rpm does not find them by itself.
Requires:       libcurl.so.4%[0%{?__isa_bits} == 64 ? "()(64bit)" : ""]
Recommends:     libldap.so.2%[0%{?__isa_bits} == 64 ? "()(64bit)" : ""]
# For x400-backup.
Requires:       diffutils
Requires:       findutils
Requires:       gzip
Requires:       tar
Requires:       util-linux
Requires(post): systemd
Recommends:     ca-certificates
Recommends:     logrotate
Suggests:       pacemaker

%description
x400d relays X.400 messages, probes and reports over P1 (RFC 1006), and
delivers them to local mailboxes. It supports 1984 mode, 1988 X.410 mode and
1988 normal mode.

This package includes the x400-admin web console, the x400ctl administration
tool, the x400dump decoder, the x400ua user agent, the x400load load
generator, manual pages, systemd units and a Pacemaker resource agent.

%package -n x400drop
Summary:        EDI drop folders for a provider's X.400 mailbox
Conflicts:      %{name}
Requires(post): systemd
Recommends:     ca-certificates

%description -n x400drop
x400drop sends files from local folders through a hosted X.400 mailbox (P7),
and saves inbound mail as files. It does not require a local MTA. The x400d
package also includes this program.

%package -n x400gw
Summary:        Gateway between X.400 and Internet mail
Requires:       %{name}%{?_isa} >= %{version}-%{release}
Recommends:     postfix

%description -n x400gw
x400gw converts messages, delivery reports and read receipts according to
RFC 2156 and RFC 2157 (MIXER). It speaks P1 with x400d or another X.400 MTA,
and LMTP and SMTP with a mail server such as Postfix.

%package -n x400aftn
Summary:        Gateway between X.400 (AMHS) and the AFTN
Requires:       %{name}%{?_isa} >= %{version}-%{release}

%description -n x400aftn
x400aftn converts aeronautical messages according to ICAO Doc 9880. It
connects to x400d over P1, and to an AFTN centre over TCP or by file exchange.

%package -n x400swim
Summary:        Gateway between X.400 (AMHS) and SWIM
Requires:       %{name}%{?_isa} >= %{version}-%{release}
Recommends:     ca-certificates

%description -n x400swim
x400swim converts aeronautical messages according to ICAO EUR Doc 047. It
connects to x400d over P1, and to a message broker over AMQP 1.0.

%package postgresql
Summary:        X.400 message transfer agent - PostgreSQL store
Requires:       %{name}%{?_isa} = %{version}-%{release}
# For x400-backup.
Requires:       zstd
Recommends:     /usr/bin/pg_dump
Suggests:       keepalived

%description postgresql
This module lets several x400d nodes share a PostgreSQL database and act as
one MTA. It is not required for a single node or an active/passive pair.

%package doc
Summary:        X.400 message transfer agent - documentation
BuildArch:      noarch

%description doc
The user guide, and documentation on the internals and development of x400d,
covering its architecture, protocols, store, API, events and security.

%prep
%autosetup

%build
%{?set_build_flags}
meson setup build --buildtype=plain --auto-features=enabled -Db_pie=true \
    --prefix=%{_prefix} --sbindir=%{_sbindir} --libdir=%{_libdir} --sysconfdir=%{_sysconfdir} \
    %{!?with_postgresql:-Dpostgresql=disabled} \
    %{!?with_mail_gateway:-Dmail-gateway=disabled} \
    %{!?with_swim_gateway:-Dswim-gateway=disabled} \
    %{!?with_page:-Dpage=disabled}
meson compile -C build %{?_smp_mflags}

%install
meson install -C build --no-rebuild --destdir %{buildroot}
install -m 644 README.md %{buildroot}%{_datadir}/doc/x400d
cp -r ARCHITECTURE.md HACKING.md docs %{buildroot}%{_datadir}/doc/x400d
grep '^u x400drop' dist/x400d.sysusers >%{buildroot}%{_sysusersdir}/x400drop.conf
grep '^d .*x400drop' dist/x400d.tmpfiles >%{buildroot}%{_tmpfilesdir}/x400drop.conf

%check
examples/demo/run build

%post
# No packaged file belongs to these users, so they need not exist before the installation.
systemd-sysusers %{_sysusersdir}/x400d.conf || :
systemd-tmpfiles --create %{_tmpfilesdir}/x400d.conf || :
%systemd_post %{units} %{timers}

%preun
%systemd_preun %{units} %{timers}

%postun
%systemd_postun_with_restart %{units}

%post -n x400drop
systemd-sysusers %{_sysusersdir}/x400drop.conf || :
systemd-tmpfiles --create %{_tmpfilesdir}/x400drop.conf || :
%systemd_post x400drop-remote.service

%preun -n x400drop
%systemd_preun x400drop-remote.service

%postun -n x400drop
%systemd_postun_with_restart x400drop-remote.service

%post -n x400gw
%systemd_post x400gw.service

%preun -n x400gw
%systemd_preun x400gw.service

%postun -n x400gw
%systemd_postun_with_restart x400gw.service

%post -n x400aftn
%systemd_post x400aftn.service

%preun -n x400aftn
%systemd_preun x400aftn.service
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
    systemctl stop 'x400aftn@*.service' || :
fi

%postun -n x400aftn
%systemd_postun_with_restart x400aftn.service
if [ "$1" -ge 1 ] && [ -d /run/systemd/system ]; then
    systemctl daemon-reload && systemctl try-restart 'x400aftn@*.service' || :
fi

%post -n x400swim
%systemd_post x400swim.service

%preun -n x400swim
%systemd_preun x400swim.service
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
    systemctl stop 'x400swim@*.service' || :
fi

%postun -n x400swim
%systemd_postun_with_restart x400swim.service
if [ "$1" -ge 1 ] && [ -d /run/systemd/system ]; then
    systemctl daemon-reload && systemctl try-restart 'x400swim@*.service' || :
fi

%files
%license LICENSE
%config(noreplace) %{_sysconfdir}/logrotate.d/x400d
%{_bindir}/x400ctl
%{_bindir}/x400dump
%{_bindir}/x400load
%{_bindir}/x400ua
%{_sbindir}/x400-admin
%{_sbindir}/x400-backup
%{_sbindir}/x400d
%{_sbindir}/x400drop
%{_unitdir}/x400-admin.service
%{_unitdir}/x400-backup-copy.service
%{_unitdir}/x400-backup-copy.timer
%{_unitdir}/x400-backup.service
%{_unitdir}/x400-backup.timer
%{_unitdir}/x400-sync.service
%{_unitdir}/x400-sync.timer
%{_unitdir}/x400d.service
%{_unitdir}/x400drop.service
%{_unitdir}/x400drop-remote.service
%{_sysusersdir}/x400d.conf
%{_tmpfilesdir}/x400d.conf
%{_prefix}/lib/ocf/
%{_datadir}/bash-completion/
%{_datadir}/fish/
%{_datadir}/zsh/
%{_datadir}/x400d/
%exclude %{_datadir}/x400d/demo/aftn
%if %{with mail_gateway}
%exclude %{_datadir}/x400d/demo/mail
%endif
%dir %{_datadir}/doc/x400d
%doc %{_datadir}/doc/x400d/NEWS.md
%doc %{_datadir}/doc/x400d/README.md
%doc %{_datadir}/doc/x400d/SECURITY.md
%doc %{_datadir}/doc/x400d/examples/
%{_mandir}/man1/x400*
%{_mandir}/man[58]/x400-*
%{_mandir}/man[58]/x400d*
%{_mandir}/man7/ocf_x400d_x400d.7*

%if %{with mail_gateway}
%files -n x400gw
%doc NEWS.md
%{_sbindir}/x400gw
%{_sbindir}/x400gw-postfix
%{_unitdir}/x400gw.service
%{_datadir}/x400d/demo/mail
%{_mandir}/man[58]/x400gw*
%endif

%files -n x400drop
%doc NEWS.md
%license LICENSE
%doc docs/guide/folder-access.md docs/guide/folders.md docs/guide/provider.md docs/guide/troubleshooting.md
%{_sbindir}/x400drop
%{_unitdir}/x400drop-remote.service
%{_sysusersdir}/x400drop.conf
%{_tmpfilesdir}/x400drop.conf
%{_mandir}/man[58]/x400drop*

%files -n x400aftn
%doc NEWS.md
%{_sbindir}/x400aftn
%{_unitdir}/x400aftn.service
%{_unitdir}/x400aftn@.service
%{_datadir}/x400d/demo/aftn
%{_mandir}/man[58]/x400aftn*

%if %{with swim_gateway}
%files -n x400swim
%doc NEWS.md
%{_sbindir}/x400swim
%{_unitdir}/x400swim.service
%{_unitdir}/x400swim@.service
%{_mandir}/man[58]/x400swim*
%endif

%if %{with postgresql}
%files postgresql
%doc NEWS.md
%{_libdir}/x400d/
%endif

%files doc
%doc NEWS.md
%license LICENSE
%dir %{_datadir}/doc/x400d
%doc %{_datadir}/doc/x400d/ARCHITECTURE.md
%doc %{_datadir}/doc/x400d/HACKING.md
%doc %{_datadir}/doc/x400d/docs/

%changelog
* Sat Jan 09 2027 x400d maintainers <maintainers@x400d.invalid> - 0.10.0~dev-1
- Development version.

* Sat Jan 09 2027 x400d maintainers <maintainers@x400d.invalid> - 0.9.0-1
- See NEWS.md for the changes and the upgrade steps.

* Tue Jan 05 2027 x400d maintainers <maintainers@x400d.invalid> - 0.8.0-1
- See NEWS.md for the changes and the upgrade steps.

* Mon Jan 04 2027 x400d maintainers <maintainers@x400d.invalid> - 0.7.0-1
- See NEWS.md for the changes and the upgrade steps.

* Fri Jan 01 2027 x400d maintainers <maintainers@x400d.invalid> - 0.6.0-1
- See NEWS.md for the changes and the upgrade steps.

* Thu Dec 31 2026 x400d maintainers <maintainers@x400d.invalid> - 0.5.0-1
- See NEWS.md for the changes and the upgrade steps.

* Mon Dec 28 2026 x400d maintainers <maintainers@x400d.invalid> - 0.4.0-1
- See NEWS.md for the changes and the upgrade steps.
