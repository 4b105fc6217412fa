# shellcheck shell=bash
# The functions that 94-first-year.sh adds to the shell of the guide's reader: the tasks that the guide has only in prose, and the checks.
# The applications' files are in SITE.

# within SECONDS COMMAND...
within() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < deadline)) || { echo "not within $1 s: ${*:2}" && return 1; }
    sleep 0.5
  done
}

journal() { cat "$SITE"/*.journal; }
noted() { journal | sed -n "s/^$1 //p"; }

# page FILTER: the filter's result for the page's last report; fails if it is false.
page() { grep -h '^page .*}$' "$SITE/$deployed.journal" | tail -n 1 | cut -c6- | jq -enr "input | $1" 2>/dev/null; }
page_says() { page "$1" >/dev/null; }

trust_ca() { certutil -d "$HOME/.pki/nssdb" -A -t C,, -n "cluster-$SECONDS" -i secure/authorities/ca.pem; }

# deploy USER: starts the service with this user, and then stops its previous deployment.
deploy() {
  local previous=${service:-}
  [[ -f $SITE/millrace.js ]] || curl -fsS --cacert secure/clients/ca.pem -o "$SITE/millrace.js" https://broker1:8080/millrace.js || return
  # shellcheck disable=SC2029 # All hosts have these paths.
  PASSWORD=$(<"$1.password") ssh web "cd $SITE && exec setsid java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '$CLASSES' \
    Shop /etc/shop/millrace.properties $1" >"$SITE/$1.journal" 2>"$SITE/$1.log" &
  service=$! deployed=$1
  within 120 grep -qs ^started "$SITE/$1.journal" || return
  [[ -z $previous ]] || { kill "$previous" && tail --pid "$previous" -s 0.1 -f /dev/null; }
}

# lose_machine HOST: leaves a newly installed one in its place.
lose_machine() { ssh "$1" 'systemctl kill -s KILL millrace && rm -r /etc/millrace/* /var/lib/millrace* && mkdir /var/lib/millrace'; }

# shows FILE ID PORT: whether the node has the certificate of its folder at this port.
shows() {
  [[ $(openssl s_client -connect "broker$2:$3" -cert "secure/node-$2/node.pem" -key "secure/node-$2/node.key" </dev/null 2>/dev/null |
    openssl x509) == "$(<"secure/node-$2/$1")" ]]
}

expect_certificates() {
  local id
  for id in $(nodes); do within 30 shows server.pem "$id" 8080 && within 30 shows node.pem "$id" 7801 || return; done
}

# The restart gives the node a chance to apply its file.
expect_old_password_refused() {
  restart 1 &&
    [[ $(curl -s --cacert secure/clients/ca.pem -u "admin:$(<secure/node-1/admin.password)" -o /dev/null -w '%{http_code}' https://broker1:8080/v1/topics) == 401 ]]
}

expect_no_fault() {
  ! journal | grep -m 10 ^failed && ! page '.faults[]' && [[ $(noted loaded) == page ]]
}

# Each client that has connected gets acknowledgements for orders that it sends from now on, and reads further ones.
expect_traffic() {
  local before sent
  within 60 page_says '.clients[0].acknowledged > 0' || return
  before=$(page .clients) sent=$(noted sent | wc -l)
  within 60 page_says "[.clients, $before] | transpose | all(.[1].issuer == \"\" or (.[0].acknowledged > .[1].sent and .[0].seen > .[1].seen))" &&
    within 60 has_noted acknowledged $((sent + 1))
  local code=$?
  page tojson
  expect_no_fault && return $code
}

has_noted() { (($(noted "$1" | wc -l) >= $2)); }
group_has_read() { [[ $(noted saw | sort -u) == "$(<expected)" ]]; }

# Stops the orders. Each must be acknowledged, stored once, and read by the group and the page.
expect_all_stored() {
  touch "$SITE/closing"
  within 60 page_says '.isClosing and all(.clients[]; .acknowledged == .sent)' && within 60 has_noted acknowledged "$(noted sent | wc -l)" || return
  { noted sent && page '.clients[] | "\(.name)/\(range(.sent) + 1)"'; } | sort >expected
  millrace consume orders --format raw | sort >stored
  diff expected stored && within 60 group_has_read &&
    within 60 page_says "all(.clients[]; .issuer == \"\" or .seen == $(wc -l <expected))" && expect_no_fault || return
  echo "All orders are acknowledged, stored once and read. The page was loaded once. Orders of each sender:"
  cut -d/ -f1 stored | uniq -c
}
