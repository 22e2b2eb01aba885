package io.raftmq.broker.web.console.view;

/**
 * A link that looks like a button.
 *
 * @param id its {@code data-action} attribute
 */
public record Button(String id, String key, String href, Permission permission, boolean dangerous) {
    public static Button link(String id, String key, String href, Permission permission) {
        return new Button(id, key, href, permission, false);
    }

    /** Whether it leads to an action's form, which the script opens as a dialog. */
    public boolean opensDialog() {
        return href.startsWith(Links.ACTIONS);
    }
}
