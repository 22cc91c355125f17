<?php

// The driver of phpredis, from version 5.3 on. See docs/drivers.md.

/** @param array<string, mixed> $line */
function tell(array $line): void
{
    fwrite(STDOUT, json_encode($line, JSON_INVALID_UTF8_SUBSTITUTE) . "\n");
}

/** @param array<string, mixed> $request */
function connect(array $request): RedisCluster
{
    $seeds = array_map(fn (array $seed): string => "$seed[host]:$seed[port]", $request['seeds']);
    $timeout = ($request['timeoutMillis'] ?? 0) / 1000;
    $login = isset($request['user']) ? [$request['user'], $request['password']] : $request['password'] ?? null;
    $own = isset($request['cert']) ? ['local_cert' => $request['cert'], 'local_pk' => $request['key']] : [];
    $secured = isset($request['ca']) ? [['cafile' => $request['ca']] + $own] : [];
    $client = new RedisCluster(null, $seeds, $timeout, $timeout, false, $login, ...$secured);
    if (isset($request['replicas'])) {
        $client->setOption(RedisCluster::OPT_SLAVE_FAILOVER, RedisCluster::FAILOVER_DISTRIBUTE_SLAVES);
    }
    foreach ($request['options'] ?? [] as $name => $value) {
        $client->setOption(constant("Redis::$name"), $value);
    }
    return $client;
}

/** @param list<string> $words */
function send(RedisCluster $client, array $words): mixed
{
    $name = array_shift($words);
    return match ($name) {
        'EVAL' => $client->eval($words[0], array_slice($words, 2), 1),
        'MGET' => $client->mget($words),
        'MSET' => $client->mset(array_column(array_chunk($words, 2), 1, 0)),
        default => $client->$name(...$words),
    };
}

// False stands for a missing key, unless the client has an error, or the command has no such result.
function translate(RedisCluster $client, string $name, mixed $value): mixed
{
    if (is_array($value)) {
        return array_map(fn (mixed $item): mixed => translate($client, $name, $item), $value);
    }
    if ($value !== false) {
        return $value;
    }
    $error = $client->getLastError();
    return $error === null && in_array($name, ['GET', 'MGET', 'EVAL']) ? null : throw new Exception($error ?? 'false');
}

/**
 * @param array<string, mixed> $request
 * @return list<mixed>
 */
function run(RedisCluster $client, array $request): array
{
    if ($request['do'] === 'close') {
        return $client->close() ? [] : throw new Exception('close has failed');
    }
    $client->clearLastError();
    if ($request['do'] === 'listen') {
        $onMessage = fn (mixed $_, string $from, string $message) => tell(['channel' => $from, 'message' => $message]);
        $client->subscribe([$request['channel']], $onMessage);
        throw new Exception($client->getLastError() ?? 'subscribe has returned');
    }
    if (isset($request['watch']) && !$client->watch($request['watch'])) {
        throw new Exception($client->getLastError() ?? 'WATCH has failed');
    }
    $isTransaction = $request['do'] === 'transaction' && $client->multi();
    $values = array_map(fn (array $words): mixed => send($client, $words), $request['commands']);
    if ($isTransaction) {
        $values = $client->exec() ?: throw new Exception($client->getLastError() ?? 'EXEC has failed');
    }
    $names = array_column($request['commands'], 0);
    return array_map(fn (string $name, mixed $value): mixed => translate($client, $name, $value), $names, $values);
}

ini_set('display_errors', 'stderr');
tell(['library' => 'phpredis', 'version' => (new ReflectionExtension('redis'))->getVersion(),
    'can' => ['transaction', 'watch', 'script', 'timeout', 'replicas', 'login', 'tls', 'close'],
    'splitsTransactions' => true,
    'accepts' => array_values(preg_grep('/^OPT_/', array_keys((new ReflectionClass('Redis'))->getConstants())))]);
$client = null;
while (($text = fgets(STDIN)) !== false) {
    $request = json_decode($text, true);
    try {
        $client ??= connect($request);
        tell(['id' => $request['id'], 'values' => $request['do'] === 'open' ? [] : run($client, $request)]);
    } catch (Throwable $error) {
        tell(['id' => $request['id'], 'error' => $error->getMessage()]);
    }
}
