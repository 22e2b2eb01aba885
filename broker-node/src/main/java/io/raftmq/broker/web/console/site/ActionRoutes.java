package io.raftmq.broker.web.console.site;

import static io.raftmq.broker.web.console.view.Cell.label;

import io.raftmq.broker.web.AdminParams;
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
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** Serves one action: its form, its command line while the form is edited, its preview and its effect. */
record ActionRoutes(Site site, Action action) {
    private static final String REVIEWED = "reviewed";

    void addTo(Router router) {
        String path = Links.ACTIONS + action.id;
        router.get(path, Need.OPEN, request -> open(permitted(request)));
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
            if (form.flag("preview")) {
                Action.Preview preview = action.preview;
                return preview == null
                        ? form(request, form, List.of(), action.review(request, form))
                        : form(request, form, List.of(preview.show(request, form)));
            }
            if (!action.confirmedField.isEmpty() && !(isTyped(form) && isReviewed(form))) {
                Review review = action.review(request, form);
                if (action.dangerous || !review.blocks().isEmpty()) {
                    return Site.failed(request, form(request, form, List.of(unconfirmed(form, review)), review), 400);
                }
            }
            outcome = action.effect
                    .apply(request, form)
                    .withWarnings(AdminParams.ofForm(form).monthWarnings());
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

    /** A deletion that needs no further input shows its review at once. */
    private WebResponse open(WebRequest request) {
        Params values = request.query();
        boolean ready = action.dangerous
                && action.fields.stream()
                        .noneMatch(field ->
                                field.required() && field.valueIn(values).isEmpty());
        Review review;
        try {
            review = ready ? action.review(request, values) : Review.NONE;
        } catch (RuntimeException e) {
            return form(request, values, List.of(Site.notice(HttpError.of(e))));
        }
        return form(request, values, List.of(), review);
    }

    private boolean isTyped(Params form) {
        return form.text("confirm", "").equals(confirmation(form));
    }

    /** False if a field was edited after the review, or a plan is missing. */
    private boolean isReviewed(Params form) {
        return form.optional(REVIEWED).map(fingerprint(form)::equals).orElse(!action.planned);
    }

    private String fingerprint(Params form) {
        return UUID.nameUUIDFromBytes(action.commandLine(form).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private Block unconfirmed(Params form, Review review) {
        return review.blocks().isEmpty() || (form.optional("confirm").isPresent() && !isTyped(form))
                ? new Block.Notice(Tone.BAD, label("form.mismatch"), Cell.NONE)
                : new Block.Notice(Tone.WARN, label("form.review"), Cell.NONE);
    }

    private WebResponse form(WebRequest request, Params values, List<Block> results) {
        return form(request, values, results, Review.NONE);
    }

    private WebResponse form(WebRequest request, Params values, List<Block> results, Review review) {
        boolean reviewed = !review.blocks().isEmpty();
        boolean asks = reviewed || (action.dangerous && !action.planned);
        return render(
                request,
                new Block.Form(
                        action.id,
                        action.key,
                        action.helpKey,
                        action.fields,
                        values,
                        reviewed ? Map.of(REVIEWED, fingerprint(values), Review.PLAN, review.plan()) : Map.of(),
                        asks ? confirmation(values) : "",
                        asks,
                        action.preview != null || (action.planned && !reviewed),
                        action.commandLine(values),
                        Stream.concat(results.stream(), review.blocks().stream())
                                .toList()));
    }

    private String confirmation(Params values) {
        return action.confirmedField.isEmpty() ? "" : values.text(action.confirmedField);
    }

    private WebResponse render(WebRequest request, Block block) {
        return site.render(request, new Page(null, label(action.key)).add(block));
    }
}
