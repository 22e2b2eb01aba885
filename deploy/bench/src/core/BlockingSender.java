package peers;

/** A sender whose client has only a synchronous call, as for transactions. */
record BlockingSender(Call call, Runnable closer) implements Driver.Sender {
    interface Call {
        void send(byte[] payload) throws Exception;
    }

    @Override
    public void sendAndWait(byte[] payload) throws Exception {
        call.send(payload);
    }

    @Override
    public void send(byte[] payload, Driver.Ack ack) throws Exception {
        call.send(payload);
        ack.done(null);
    }

    @Override
    public void sendTo(int partition, byte[] payload, Driver.Ack ack) {
        throw new UnsupportedOperationException("this sender cannot choose a partition");
    }

    @Override
    public void close() {
        closer.run();
    }
}
