// SPDX-License-Identifier: Apache-2.0
// Shows the page that the URL names.
import { signal } from '@preact/signals';
import { useEffect, useErrorBoundary, useLayoutEffect } from 'preact/hooks';
import { asApiError } from '../api.ts';
import { PAGES, type Page, type PageModule } from '../pages.ts';
import { segments, url } from '../router.ts';
import { Button, Empty, ErrorNotice, PageHead, Skeleton } from '../ui/index.ts';

const modules = signal<Record<string, PageModule | 'failed'>>({});

async function load(page: Page): Promise<void> {
  const module = await page.load().catch(() => 'failed' as const);
  if (modules.peek()[page.path] !== module)
    modules.value = { ...modules.peek(), [page.path]: module };
}

function Shown({ page }: { page: Page }) {
  const [error, retry] = useErrorBoundary((thrown) => reportError(thrown));
  const module = modules.value[page.path];
  // The other pages follow at once: they must still open when x400-admin is lost or upgraded.
  useLayoutEffect(() => void load(page).then(() => Promise.all(PAGES.map(load))), []);
  useEffect(retry, [url.value]);
  if (error) return <ErrorNotice error={asApiError(error)} retry={retry} />;
  if (!module) return <Skeleton />;
  if (module !== 'failed') return <module.default path={segments.value.slice(1)} />;
  return (
    <Empty
      title="This page could not be loaded"
      action={<Button onClick={() => location.reload()}>Reload</Button>}
    />
  );
}

export function Outlet() {
  const page = PAGES.find(({ path }) => path === segments.value[0]);
  useLayoutEffect(() => {
    const main = document.querySelector('main');
    if (!main?.contains(document.activeElement)) main?.focus({ preventScroll: true });
  }, [page]);
  return (
    <main key={page} tabIndex={0}>
      {page ? (
        <Shown page={page} />
      ) : (
        <>
          <PageHead title="No such page" />
          <Empty title="Page not found" action={<a href="/now">Go to Overview</a>} />
        </>
      )}
    </main>
  );
}
