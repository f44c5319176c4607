// SPDX-License-Identifier: Apache-2.0
import '../style/tokens.css';
import '../style/base.css';
import '../style/controls.css';
import '../style/layout.css';
import '../style/grid.css';
import '../style/frame.css';
import { render } from 'preact';
import { watchActivity } from './activity.ts';
import { Frame } from './frame/frame.tsx';
import { PasswordAgain, SignInLayer, SignInPage } from './frame/sign-in.tsx';
import './pages/now/sound.tsx';
import { navigate } from './router.ts';
import { session, signedIn } from './session.ts';
import { refreshSession, startStream } from './stream.ts';

function Administrator() {
  if (!session.value?.account) return <SignInPage />;
  return (
    <>
      <Frame />
      {signedIn.value ? <PasswordAgain /> : <SignInLayer />}
    </>
  );
}

if (location.pathname === '/') navigate(`/now${location.search}`, { replace: true });
startStream();
watchActivity();
void refreshSession().then(() => render(<Administrator />, document.body));
