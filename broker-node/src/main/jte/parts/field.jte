@import io.raftmq.broker.web.console.view.Cell
@import io.raftmq.broker.web.console.view.Field
@import io.raftmq.broker.web.console.view.View
@import io.raftmq.broker.web.http.Params
@param View view
@param Field field
@param Params values
@param String form
!{String id = form + "-" + field.name(); String value = field.valueIn(values);}
@if(field.input() == Field.Input.FIXED)
  @if(!value.isEmpty())
    <div class="field fixed"><span>${view.text(field.key())}</span><strong>${view.format(Cell.text(value))}</strong></div>
    @for(String each : values.all(field.name()))
      <input type="hidden" name="${field.name()}" value="${each}">
    @endfor
  @endif
@elseif(field.input() == Field.Input.CHECKBOX)
  <label class="field check"><input type="checkbox" id="${id}" name="${field.name()}" checked="${value.equals("on") || value.equals("true")}">${view.text(field.key())}</label>
@else
  <label class="field${field.input() == Field.Input.LINES ? " wide" : ""}">
    <span>${view.text(field.key())}</span>
    @if(field.input() == Field.Input.SELECT)
      <select id="${id}" name="${field.name()}">
        @for(String choice : field.choices())
          <option value="${choice}" selected="${choice.equalsIgnoreCase(value)}">${choice.isEmpty() ? view.text("form.default") : choice}</option>
        @endfor
      </select>
    @elseif(field.input() == Field.Input.LINES)
      <textarea id="${id}" name="${field.name()}" rows="3" placeholder="${field.example()}" required="${field.required()}" spellcheck="false">${value}</textarea>
    @elseif(field.input() == Field.Input.PASSWORD)
      <input type="password" id="${id}" name="${field.name()}" autocomplete="new-password" required="${field.required()}">
    @else
      <input id="${id}" name="${field.name()}" value="${value}" placeholder="${field.example()}" required="${field.required()}" list="${field.choices().isEmpty() ? null : id + "-choices"}" autocomplete="off" spellcheck="false">
      @if(!field.choices().isEmpty())
        <datalist id="${id}-choices">
          @for(String choice : field.choices())
            <option value="${choice}"></option>
          @endfor
        </datalist>
      @endif
    @endif
  </label>
@endif
