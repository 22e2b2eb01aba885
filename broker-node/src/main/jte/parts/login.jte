@import io.raftmq.broker.web.console.view.Block
@import io.raftmq.broker.web.console.view.View
@param View view
@param Block.Login login
<form class="card action" id="login-form" method="post" action="/login">
  @if(login.failed())
    <div class="notice bad" id="login-failed" role="alert"><strong>${view.text("login.failed")}</strong></div>
  @endif
  <input type="hidden" name="next" value="${login.next()}">
  <label class="field"><span>${view.text("col.user")}</span><input id="user" name="user" autocomplete="username" required autofocus></label>
  <label class="field"><span>${view.text("col.password")}</span><input id="password" name="password" type="password" autocomplete="current-password" required></label>
  <button class="primary" id="login-submit">${view.text("login.title")}</button>
  <p>${view.text("login.help")}</p>
</form>
