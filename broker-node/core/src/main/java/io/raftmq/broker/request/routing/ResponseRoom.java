package io.raftmq.broker.request.routing;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Response;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.FindMessagesResponse;

/** How many bytes of stored batches a front end can take in a response. */
interface ResponseRoom {
    ResponseRoom UNCOUNTED = new ResponseRoom() {
        @Override
        public boolean reserve(long storedBytes) {
            return true;
        }

        @Override
        public long credit() {
            return 0;
        }

        /** Even a single fetch could fill the heap once decompressed. */
        @Override
        public <T extends Message> Response<T> arrived(Response<T> response) {
            if (!(response.header() instanceof FetchResponse || response.header() instanceof FindMessagesResponse)) {
                return response;
            }
            ResponseCut<T> cut = ResponseCut.of(response);
            return new Response<>(cut.header(), cut.payload());
        }
    };

    /** Asked by a partition of this node, on its loop. */
    boolean reserve(long storedBytes);

    /** What another node may send without asking; 0 is no limit. */
    long credit();

    /** Told at once, on the thread that has it, of a response. What it returns is passed on, and what it throws fails the request. */
    <T extends Message> Response<T> arrived(Response<T> response);
}
