package io.raftmq.broker.web.console.view;

import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.WebRequest;

/** What a link or button requires. Those that the user may not use are hidden. */
public enum Permission {
    OBSERVE,
    READ_BODIES,
    CHANGE,
    ADMINISTER;

    public boolean isGranted(WebRequest request) {
        return switch (this) {
            case OBSERVE -> request.may(Need.OBSERVE);
            case READ_BODIES -> request.may(Need.READ_BODIES);
            case CHANGE -> request.may(Need.CHANGE);
            case ADMINISTER -> request.mayAdminister();
        };
    }
}
