// SPDX-License-Identifier: Apache-2.0
// What Carol does in Thunderbird's windows, for ./record.
const main = Services.wm.getMostRecentWindow('mail:3pane');
const { accounts, compose } = main.MailServices;
const server = accounts.defaultAccount.incomingServer;
const folder = (name) => server.rootFolder.getFolderWithFlags(Ci.nsMsgFolderFlags[name]);
const messages = (name) => [...(folder(name)?.messages ?? [])];
const newest = () => messages('Inbox').findLast((m) => m.mime2DecodedSubject.startsWith('Lunch'));

async function until(condition) {
  for (let i = 0; !condition(); i++) {
    if (i === 500) throw new Error(`never: ${condition}`);
    await new Promise((resolve) => main.setTimeout(resolve, 50));
  }
}

async function send(type, fields, original, edit) {
  const make = (name, face) => Cc[`@mozilla.org/messengercompose/${name};1`].createInstance(face);
  const editor = () => Services.wm.getMostRecentWindow('msgcompose');
  compose.OpenComposeWindowWithParams(null, Object.assign(make('composeparams', Ci.nsIMsgComposeParams), {
    type: Ci.nsIMsgCompType[type],
    identity: accounts.defaultAccount.defaultIdentity,
    composeFields: Object.assign(make('composefields', Ci.nsIMsgCompFields), fields),
    originalMsgURI: original?.folder.getUriForMsg(original) ?? '',
  }));
  await until(() => editor()?.composeEditorReady);
  edit?.(editor());
  editor().SendMessage();
  await until(() => !editor());
}

function writeAndAskForReceipt(to) {
  const fields = { to, subject: 'Lunch in Köln', body: 'Grüße! At <b>noon</b>?' };
  return send('New', fields, null, (editor) => editor.ToggleReturnReceipt());
}

function reply() {
  return send('Reply', {}, newest());
}

// The subjects, by folder and thread.
async function getMail(total) {
  const threads = (name) =>
    Object.values(Object.groupBy(messages(name), (m) => m.threadId)).map((t) => t.map((m) => m.mime2DecodedSubject));
  server.password = 'any';
  server.getNewMessages(folder('Inbox'), main.msgWindow, null);
  await until(() => !server.serverBusy && messages('Inbox').length + messages('SentMail').length === total);
  return { inbox: threads('Inbox'), sent: threads('SentMail') };
}

async function readAndSendReceipt() {
  const tabs = main.document.getElementById('tabmail');
  const shown = () => tabs.currentAboutMessage;
  tabs.openTab('mailMessageTab', { messageURI: folder('Inbox').getUriForMsg(newest()) });
  await until(() => shown()?.gMessageNotificationBar?.mdnGenerator);
  shown().SendMDNResponse();
}
