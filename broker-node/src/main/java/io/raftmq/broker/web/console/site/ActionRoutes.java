package io.raftmq.broker.web.console.site;

import static io.raftmq.broker.web.console.view.Cell.label;

import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.Router;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.broker.web.http.WebResponse;
import java.util.List;
import java.util.Optional;

/** Serves one action: its form, its command line while the form is edited, its preview and its effect. */
record ActionRoutes(Site site, Action action) {
    void addTo(Router router) {
        String path = Links.ACTIONS + action.id;
        router.get(path, Need.OPEN, request -> form(permitted(request), request.query(), List.of()));
        router.post(path, Need.CHANGE, request -> submit(permitted(request)));
        router.post(path + "/command", Need.CHANGE, request -> WebResponse.text(action.commandLine(request.form())));
    }

    private WebRequest permitted(WebRequest request) {
        if (action.permission.isGranted(request)) {
            return request;
        } else if (request.user().isEmpty() && request.canLogIn()) {
            throw new HttpError(401, "UNAUTHENTICATED", "log in to make changes");
        }
        throw HttpError.forbidden(
                request.user()
                        .map(user -> "user " + user + " may not make this change; ask an administrator")
                        .orElse(
                                "without authentication this port shows only figures; turn on access control, or set http.admin=true"));
    }

    private WebResponse submit(WebRequest request) {
        Params form = request.form();
        Outcome outcome;
        String command = action.commandLine(form);
        try {
            action.fields.stream().filter(Field::required).forEach(field -> form.text(field.name()));
            Action.Preview preview = action.preview;
            if (form.flag("preview")) {
                return form(request, form, preview == null ? List.of() : List.of(preview.show(request, form)));
            }
            Optional<Cell> warning = action.warning.apply(request, form);
            boolean dangerous = action.dangerous || warning.isPresent();
            if (dangerous
                    && !action.confirmedField.isEmpty()
                    && !form.text("confirm", "").equals(confirmation(form))) {
                Block notice = new Block.Notice(Tone.BAD, warning.orElse(label("form.mismatch")), Cell.NONE);
                return Site.failed(request, form(request, form, List.of(notice), true), 400);
            }
            outcome = action.effect.apply(request, form);
        } catch (Exception e) {
            HttpError error = HttpError.of(e);
            return Site.failed(request, form(request, form, List.of(Site.notice(error))), error.status());
        }
        site.refreshSnapshot();
        return render(
                request,
                new Block.Done(
                        action.id,
                        action.key,
                        outcome.message(),
                        outcome.results(),
                        command,
                        outcome.next(),
                        outcome.repeat()));
    }

    private WebResponse form(WebRequest request, Params values, List<Block> results) {
        return form(request, values, results, action.dangerous);
    }

    private WebResponse form(WebRequest request, Params values, List<Block> results, boolean dangerous) {
        return render(
                request,
                new Block.Form(
                        action.id,
                        action.key,
                        action.helpKey,
                        action.fields,
                        values,
                        dangerous ? confirmation(values) : "",
                        dangerous,
                        action.preview != null,
                        action.commandLine(values),
                        results));
    }

    private String confirmation(Params values) {
        return action.confirmedField.isEmpty() ? "" : values.text(action.confirmedField);
    }

    private WebResponse render(WebRequest request, Block block) {
        return site.render(request, new Page(null, label(action.key)).add(block));
    }
}
