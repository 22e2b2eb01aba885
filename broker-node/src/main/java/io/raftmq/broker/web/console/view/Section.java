package io.raftmq.broker.web.console.view;

/** The entries of the side navigation. */
public enum Section {
    OVERVIEW("/", "nav.overview", Permission.OBSERVE, "M3 12h4l3-7 4 14 3-7h4"),
    NODES("/nodes", "nav.nodes", Permission.OBSERVE, "M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.1M8 16.5h.1"),
    TOPICS("/topics", "nav.topics", Permission.OBSERVE, "M12 4l9 5-9 5-9-5zM3 14l9 5 9-5"),
    MESSAGES("/messages", "nav.messages", Permission.READ_BODIES, "M3 6h18v12H3zM3 7l9 6 9-6"),
    GROUPS(
            "/groups",
            "nav.groups",
            Permission.OBSERVE,
            "M3 12h7M10 6v12M10 6h6M10 12h6M10 18h6M20 6h.1M20 12h.1M20 18h.1"),
    DEAD_LETTERS("/dead-letters", "nav.deadLetters", Permission.OBSERVE, "M12 4l9 16H3zM12 11v3M12 17h.1"),
    WAITING("/waiting", "nav.waiting", Permission.OBSERVE, "M12 4a8 8 0 100 16 8 8 0 000-16M12 8v4l3 2"),
    CLIENTS("/clients", "nav.clients", Permission.OBSERVE, "M4 5h16v11H4zM9 20h6M12 16v4"),
    USERS("/users", "nav.users", Permission.ADMINISTER, "M12 4a4 4 0 100 8 4 4 0 000-8M5 20c1-6 13-6 14 0"),
    QUOTAS("/quotas", "nav.quotas", Permission.OBSERVE, "M5 18a8.5 8.5 0 1114 0M12 14l4-5"),
    AUDIT("/audit", "nav.audit", Permission.ADMINISTER, "M6 3h12v18H6zM9 8h6M9 12h6M9 16h3");

    public final String path;
    public final String key;
    public final Permission permission;

    /** An SVG path on a grid of 24. */
    public final String icon;

    Section(String path, String key, Permission permission, String icon) {
        this.path = path;
        this.key = key;
        this.permission = permission;
        this.icon = icon;
    }
}
