//! Drives the crate etcd-client by the commands that ../../scenario.ts describes.
//! The crate reopens no stream and repeats no call, so this program does, as the crate's users must.
use etcd_client::{Client, Error, LockOptions, PutOptions, WatchOptions};
use std::time::Duration;
use tokio::{sync::mpsc, time::sleep};

const RETRY_PAUSE: Duration = Duration::from_millis(200);
const RENEWAL_PAUSE: Duration = Duration::from_secs(1);

macro_rules! until_ok {
    ($call:expr) => {
        loop {
            match $call.await {
                Ok(value) => break value,
                Err(error) => eprintln!("retrying after: {error}"),
            }
            sleep(RETRY_PAUSE).await;
        }
    };
}

/// Returns Ok when the lease is gone.
async fn renew(client: &mut Client, lease: i64) -> Result<(), Error> {
    let (mut keeper, mut responses) = match client.lease_keep_alive(lease).await {
        Err(Error::LeaseKeepAliveError(text)) if text == "lease not found" => return Ok(()),
        other => other?,
    };
    loop {
        sleep(RENEWAL_PAUSE).await;
        keeper.keep_alive().await?;
        match responses.message().await? {
            Some(response) if response.ttl() <= 0 => return Ok(()),
            Some(_) => {}
            None => return Err(Error::LeaseKeepAliveError("the stream has ended".into())),
        }
    }
}

/// Returns Ok when the revision `next` is compacted.
async fn watch(client: &mut Client, key: &str, next: &mut i64) -> Result<(), Error> {
    let options = WatchOptions::new().with_start_revision(*next);
    let mut stream = client.watch(key, Some(options)).await?;
    while let Some(response) = stream.message().await? {
        if response.compact_revision() != 0 {
            return Ok(());
        }
        for kv in response.events().iter().filter_map(|event| event.kv()) {
            println!("event {}", kv.version());
            *next = kv.mod_revision() + 1;
        }
    }
    Err(Error::WatchError("the stream has ended".into()))
}

fn commands() -> mpsc::UnboundedReceiver<String> {
    let (sender, receiver) = mpsc::unbounded_channel();
    std::thread::spawn(move || {
        for line in std::io::stdin().lines() {
            sender.send(line.unwrap()).unwrap();
        }
    });
    receiver
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Error> {
    let args: Vec<String> = std::env::args().collect();
    let (name, ttl, urls) = (&args[1], args[2].parse().unwrap(), &args[3..]);
    let mut client = Client::connect(urls, None).await?;
    let lease = client.lease_grant(ttl, None).await?.id();
    let options = PutOptions::new().with_lease(lease);
    client.put(format!("/sessions/{name}"), "", Some(options)).await?;
    let mut renewer = client.clone();
    tokio::spawn(async move {
        until_ok!(renew(&mut renewer, lease));
        println!("lost");
    });
    println!("ready");

    let mut held = Vec::new();
    let mut commands = commands();
    while let Some(line) = commands.recv().await {
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["lock"] => {
                let options = LockOptions::new().with_lease(lease);
                held = until_ok!(client.lock("/lock", Some(options.clone()))).key().to_vec();
                println!("locked");
            }
            ["unlock"] => {
                until_ok!(client.unlock(held.clone()));
                println!("unlocked");
            }
            ["watch", key] => {
                let (mut watcher, key) = (client.clone(), key.to_owned());
                tokio::spawn(async move {
                    let mut next = 1;
                    until_ok!(watch(&mut watcher, &key, &mut next));
                    println!("compacted");
                });
            }
            _ => panic!("unknown command: {line}"),
        }
    }
    Ok(())
}
