@import io.raftmq.broker.web.console.view.View
<%-- The command line that has the same effect as an action or a search. --%>
@param View view
@param String line
<div class="shell">
  <code class="command">${line}</code>
  <button type="button" data-copy="${view.text("form.copied")}">${view.text("form.copy")}</button>
</div>
