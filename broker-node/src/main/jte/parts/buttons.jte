@import io.raftmq.broker.web.console.view.Button
@import io.raftmq.broker.web.console.view.View
@import java.util.List
@param View view
@param List<Button> buttons
<div class="row buttons">
  @for(Button button : buttons)
    @if(view.may(button.permission()))
      <a class="button${button.dangerous() ? " danger" : ""}" href="${button.href()}" data-action="${button.id()}" aria-haspopup="${button.opensDialog() ? "dialog" : "false"}">${view.text(button.key())}</a>
    @endif
  @endfor
</div>
